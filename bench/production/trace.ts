/** The form into which every trace is read, and its snapshot. */
import { HOSTNAME } from '../../src/model/scheduling/pod-selection.ts';
import type { Snapshot, Workload } from '../../src/model/snapshot.ts';

/** CPU in millicores, memory in MiB, storage in GiB, and other resources as counts. */
export type Amounts = Record<string, number>;

export interface Machine {
  name: string;
  pricePerHour: string;
  size: Amounts;
  role?: string;
  location?: string;
}

export interface Service {
  name: string;
  requests: Amounts;
  peak?: Amounts;
  /** The machine of each replica. */
  hosts: string[];
  role?: string;
  /** The services that it may not run beside, as one list for each anti-affinity term. */
  avoids: string[][];
  mostPerMachine?: number;
}

export interface Trace extends Pick<Snapshot, 'calls' | 'trafficPrices'> {
  machines: Machine[];
  services: Service[];
}

/** Keeps a part of a trace's machines or pods. */
export type Sample = <Item>(items: Item[]) => Item[];

const HOURLY_USD = { core: 0.032, gibibyte: 0.004, gpu: 1 };
const SUFFIXES: Record<string, string> = { cpu: 'm', memory: 'Mi', 'ephemeral-storage': 'Gi' };

export function dnsName(name: string): string {
  return name.toLowerCase().replaceAll('_', '-');
}

/** Requests are rounded down and sizes up, so that the trace's placement still fits. */
export function amountsOf(cores: number, gibibytes: number, round = Math.floor): Amounts {
  return { cpu: round(cores * 1000), memory: round(gibibytes * 1024) };
}

export function machineOf(
  name: string,
  cores: number,
  gibibytes: number,
  more: Amounts = {},
  gpus = 0,
): Machine {
  const price = HOURLY_USD.core * cores + HOURLY_USD.gibibyte * gibibytes + HOURLY_USD.gpu * gpus;
  return {
    name: dnsName(name),
    pricePerHour: price.toFixed(4),
    size: { ...amountsOf(cores, gibibytes, Math.ceil), ...more },
  };
}

export function serviceOf(name: string, cores: number, gibibytes: number, more: Amounts = {}): Service {
  return {
    name: dnsName(name),
    requests: { ...amountsOf(cores, gibibytes), ...more },
    hosts: [],
    avoids: [],
  };
}

/** Leaves out empty machines, and services without replicas. */
export function inUse(machines: readonly Machine[], services: readonly Service[]): Trace {
  const used = new Set(services.flatMap(({ hosts }) => hosts));
  return {
    machines: machines.filter(({ name }) => used.has(name)),
    services: services.filter(({ hosts }) => hosts.length > 0),
  };
}

export function quantitiesOf(amounts: Amounts): Record<string, string> {
  return Object.fromEntries(
    Object.entries(amounts).map(([name, amount]) => [name, `${amount}${SUFFIXES[name] ?? ''}`]),
  );
}

/** The fields that a workload and a pod's spec have in common. */
export function rulesOf({
  name,
  role,
  avoids,
  mostPerMachine,
}: Service): Pick<Workload, 'nodeSelector' | 'affinity' | 'topologySpreadConstraints'> {
  const terms = avoids.map((values) => ({
    topologyKey: HOSTNAME,
    labelSelector: { matchExpressions: [{ key: 'app', operator: 'In' as const, values }] },
  }));
  const labelSelector = { matchLabels: { app: name } };
  return {
    ...(role && { nodeSelector: { role } }),
    ...(terms.length > 0 && {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
    }),
    // A skew is a limit per machine as long as some machine has no replica.
    ...(mostPerMachine && {
      topologySpreadConstraints: [
        { topologyKey: HOSTNAME, maxSkew: mostPerMachine, whenUnsatisfiable: 'DoNotSchedule', labelSelector },
      ],
    }),
  };
}

export function snapshotOf({ machines, services, ...network }: Trace): Snapshot {
  return {
    nodes: machines.map(({ size, role, ...node }) => ({
      ...node,
      allocatable: quantitiesOf(size),
      ...(role && { labels: { role } }),
    })),
    workloads: services.map((service) => ({
      name: service.name,
      labels: { app: service.name },
      requests: quantitiesOf(service.requests),
      ...(service.peak && { peak: quantitiesOf(service.peak) }),
      replicas: Object.fromEntries(
        Array.from(Map.groupBy(service.hosts, String), ([host, { length }]) => [host, length]),
      ),
      ...rulesOf(service),
    })),
    ...network,
  };
}
