/** The parts that generators of regions with zones share: node types, latencies, and a scheduler for the first placement. */
import type { Options } from '../../src/model/options.ts';
import type { Snapshot, Workload } from '../../src/model/snapshot.ts';

export const ZONE = 'topology.kubernetes.io/zone';
export const REGION = 'topology.kubernetes.io/region';

export const TYPES = [
  { name: 'm5.xlarge', cpu: 3800, memory: 14_400, price: 0.192 },
  { name: 'm5.2xlarge', cpu: 7800, memory: 28_800, price: 0.384 },
  { name: 'c5.2xlarge', cpu: 7800, memory: 14_400, price: 0.34 },
  { name: 'r5.xlarge', cpu: 3800, memory: 28_800, price: 0.252 },
];
export type NodeType = (typeof TYPES)[number];

export interface Place {
  readonly region: number;
  readonly zone: number;
}
/** Millicores and MiB. */
export interface Size {
  cpu: number;
  memory: number;
}
export interface Host extends Place {
  readonly name: string;
  readonly type: NodeType;
  readonly used: Size;
}

export const range = (length: number): number[] => [...new Array(length).keys()];
export const zoneName = ({ region, zone }: Place): string => `r${region}${'abc'[zone]}`;
export const quantities = ({ cpu, memory }: Size) => ({ cpu: `${cpu}m`, memory: `${memory}Mi` });

/** SplitMix32. */
export class Draws {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  share(): number {
    this.#state = (this.#state + 0x9e3779b9) | 0;
    const mixed = [0x21f0aaad, 0x735a2d97].reduce(
      (x, factor) => Math.imul(x ^ (x >>> 15), factor),
      this.#state,
    );
    return ((mixed ^ (mixed >>> 15)) >>> 0) / 2 ** 32;
  }

  of<Item>(list: readonly Item[]): Item {
    return list[Math.floor(this.share() * list.length)];
  }

  size(): Size {
    const cpu = this.of([100, 250, 250, 500, 500, 1000, 1000, 2000]);
    return { cpu, memory: cpu * this.of([1, 2, 2, 4]) };
  }

  stress(): number {
    return 1000 * 2 ** this.of(range(11));
  }
}

export function placesOf(regions: number, zones: number): Place[] {
  return range(regions).flatMap((region) => range(zones).map((zone) => ({ region, zone })));
}

/** Zones are 1 ms apart, and regions at least 25 ms. */
export function latencyPairs(places: readonly Place[]) {
  return places.flatMap((a, i) =>
    places.slice(i + 1).map((b) => ({
      from: zoneName(a),
      to: zoneName(b),
      microseconds: a.region === b.region ? 1000 : 10_000 + 15_000 * (b.region - a.region),
    })),
  );
}

/** @param step how much cheaper each further region is */
export function nodeShape(type: NodeType, place: Place, step = 0.15, share = 1) {
  return {
    location: zoneName(place),
    pricePerHour: Number((share * type.price * (1 - step * place.region)).toFixed(4)),
    allocatable: quantities(type),
    labels: {
      [ZONE]: zoneName(place),
      [REGION]: `r${place.region}`,
      'node.kubernetes.io/instance-type': type.name,
    },
  };
}

/** Today's nodes, which fill up application by application. */
export class Hosts {
  readonly all: Host[];
  /** Millicores that the current application has yet to request. */
  left = 0;
  readonly #draws: Draws;
  readonly #layout: Record<'nodes' | 'homes' | 'zones' | 'apps' | 'full', number>;
  #home: Host[] = [];
  #workloads = 0;

  constructor(draws: Draws, layout: Record<'nodes' | 'homes' | 'zones' | 'apps' | 'full', number>) {
    const { nodes, homes, zones } = layout;
    this.#draws = draws;
    this.#layout = layout;
    this.all = range(nodes).map((i) => ({
      ...{ name: `n${i}`, type: draws.of(TYPES), used: { cpu: 0, memory: 0 } },
      ...{ region: i % homes, zone: Math.floor(i / homes) % zones },
    }));
  }

  start(app: number): void {
    const { homes, apps, full } = this.#layout;
    this.#home = this.all.filter(({ region }) => region === app % homes);
    const neighbours = range(apps).filter((other) => other % homes === app % homes).length;
    this.left = (full * this.#home.reduce((sum, { type }) => sum + type.cpu, 0)) / neighbours;
  }

  /** Puts each replica into the next zone, on the emptier of two nodes. It stops at the first that does not fit. */
  place({ cpu, memory }: Size, replicas: number): Host[] {
    const chosen: Host[] = [];
    const load = ({ used, type }: Host): number => used.cpu / Math.ceil(type.cpu / 1000);
    while (chosen.length < replicas) {
      const zone = (chosen.length + this.#workloads) % this.#layout.zones;
      const fitting = this.#home
        .filter((host) => host.zone === zone && !chosen.includes(host))
        .filter(({ used, type }) => used.cpu + cpu <= type.cpu && used.memory + memory <= type.memory);
      const [host] = [this.#draws.of(fitting), this.#draws.of(fitting)].sort((a, b) => load(a) - load(b));
      this.left -= host ? cpu : 10;
      if (!host) break;
      host.used.cpu += cpu;
      host.used.memory += memory;
      chosen.push(host);
    }
    if (chosen.length > 0) this.#workloads += 1;
    return chosen;
  }
}

export function service(
  name: string,
  size: Size,
  hosts: readonly Host[],
  rules: { apart: boolean; spread: boolean },
): Workload {
  const labelSelector = { matchLabels: { app: name } };
  const perNode = [{ labelSelector, topologyKey: 'kubernetes.io/hostname' }];
  return {
    name,
    labels: { app: name },
    requests: quantities(size),
    replicas: hosts.map((host, i) => ({ name: `${name}-${i}`, node: host.name })),
    ...(rules.apart && {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: perNode } },
    }),
    ...(rules.spread && {
      topologySpreadConstraints: [
        { maxSkew: 1, topologyKey: ZONE, whenUnsatisfiable: 'DoNotSchedule', labelSelector },
      ],
    }),
  };
}

export function noServices() {
  return {
    workloads: [] as Workload[],
    calls: [] as NonNullable<Snapshot['calls']>,
    disruptionBudgets: [] as NonNullable<Snapshot['disruptionBudgets']>,
  };
}

export interface Request {
  snapshot: Snapshot;
  options: Options;
}
