/** A model of kube-scheduler: its filters, and its scores for free room, balance, spread and preferred anti-affinity. */
import { sum } from '../../src/solver/core/sum.ts';
import { type App, SIDECAR } from './apps.ts';

export interface Host {
  readonly name: string;
  readonly zone: string;
}

export interface Pod {
  readonly app: App;
  host?: Host | undefined;
  /** The zone of its volume. */
  zone?: string;
}

export interface Cluster {
  readonly hosts: readonly Host[];
  readonly pods: readonly Pod[];
}

/** Of an m5.xlarge, in millicores and MiB. */
export const ALLOCATABLE = { cpu: 3920, memory: 14_700, pods: 58 };
/** What the score for free room counts in place of a missing request. */
const ASSUMED = { cpu: 100, memory: 200 };
const RESOURCES = ['cpu', 'memory'] as const;

export function requestOf(app: App, resource: 'cpu' | 'memory'): number {
  return app[resource] + (app.hasSidecar ? SIDECAR[resource] : 0);
}

/** The shares of a node's CPU and memory that the pods request. */
export function sharesOf(pods: readonly Pod[]): number[] {
  return RESOURCES.map(
    (resource) => sum(pods.map(({ app }) => requestOf(app, resource))) / ALLOCATABLE[resource],
  );
}

/** The best host for a pod that has none. @param noise breaks ties */
export function hostFor(pod: Pod, { hosts, pods }: Cluster, noise = (): number => 0): Host | undefined {
  const { zoneSpread, prefersOwnNode } = pod.app;
  const siblings = pods.flatMap(({ app, host }) => (app === pod.app && host) || []);
  const inZone = ({ zone }: Host): number => siblings.filter((other) => other.zone === zone).length;
  const hosted = Map.groupBy(pods, ({ host }) => host);
  const mostInZone = zoneSpread === 'DoNotSchedule' ? Math.min(...hosts.map(inZone)) : Infinity;
  const scored = hosts.flatMap((host) => {
    const all = [...(hosted.get(host) ?? []), pod];
    const [cpu, memory] = sharesOf(all);
    if (cpu > 1 || memory > 1 || all.length > ALLOCATABLE.pods) return [];
    if ((pod.zone ?? host.zone) !== host.zone || inZone(host) > mostInZone) return [];
    const beside = siblings.filter((other) => other === host).length;
    const taken = sum(
      all.map(({ app }) => sum(RESOURCES.map((k) => (requestOf(app, k) || ASSUMED[k]) / ALLOCATABLE[k]))),
    );
    // The default constraints weigh a domain by ln(domains + 2), and add their skews of 3 and 5, less one each.
    const byDefault = beside * Math.log(hosts.length + 2) + inZone(host) * Math.log(5) + 6;
    const crowding = zoneSpread ? { DoNotSchedule: 0, ScheduleAnyway: inZone(host) }[zoneSpread] : byDefault;
    const score = -50 * taken - 50 * Math.abs(cpu - memory) - (prefersOwnNode && beside ? 200 : 0) + noise();
    return [{ host, crowding, score }];
  });
  const most = Math.max(1, ...scored.map(({ crowding }) => crowding));
  const totals = scored.map(({ score, crowding }) => score - (200 * crowding) / most);
  return scored[totals.indexOf(Math.max(...totals))]?.host;
}
