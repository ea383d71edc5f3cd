/** Small clusters in two or three clouds, whose applications have latency limits and stress. All figures are drawn. */
import type { Snapshot, Workload } from '../../src/model/snapshot.ts';
import { sum } from '../../src/solver/core/sum.ts';
import { type Random, random } from './random.ts';

/** Milliseconds, from tight to loose. */
const LIMITS = [
  { database: [1, 3, 5], service: [5, 10, 15] },
  { database: [5, 10, 20], service: [20, 30, 50] },
  { database: [20, 30, 50], service: [50, 100, 150] },
];
/** Cores, GiB per core, and the price per core beside a general-purpose type's. */
const TYPES = [
  [4, 4, 1],
  [8, 4, 1],
  [8, 2, 0.88],
];

interface Region {
  readonly name: string;
  readonly pricePerCore: number;
  /** A point on a map whose distances are round trips in milliseconds. */
  readonly at: readonly [number, number];
}

interface Host {
  readonly name: string;
  readonly region: Region;
  readonly price: number;
  readonly size: { readonly cpu: number; readonly memory: number };
  readonly used: { cpu: number; memory: number };
}

interface Cluster {
  readonly hosts: readonly Host[];
  readonly limits: (typeof LIMITS)[number];
  /** Whether services start in every region that their limits allow. */
  readonly isScattered: boolean;
  readonly pinsDatabases: boolean;
  readonly workloads: Workload[];
  readonly calls: NonNullable<Snapshot['calls']>;
}

const roundTrip = (one: Region, other: Region): number =>
  one === other ? 0 : 2 + Math.abs(one.at[0] - other.at[0]) + Math.abs(one.at[1] - other.at[1]);
const loadOf = (hosts: readonly Host[]): number =>
  sum(hosts.map(({ used }) => used.cpu)) / sum(hosts.map(({ size }) => size.cpu));

/**
 * The nodes are 45 to 65% full. Half of the clusters each have traffic prices, two more nodes for rent per five,
 * databases that can move, and services that start in several regions.
 */
export function multiCloud(seed: number, nodes = 5 + (seed % 11)): Snapshot {
  const draw = random(seed + 31_000_003);
  const extent = draw.pick([25, 50]);
  const regions = ['a', 'b', 'c'].slice(0, nodes < 8 ? 2 : 3).map(
    (cloud): Region => ({
      name: `cloud-${cloud}`,
      pricePerCore: draw.uniform(0.036, 0.06),
      at: [draw.int(0, extent), draw.int(0, extent)],
    }),
  );
  const all = Array.from({ length: Math.ceil(nodes * draw.pick([1, 1.4])) }, (_, n) =>
    drawHost(draw, `node-${n}`, regions[n % regions.length]),
  );
  const cluster: Cluster = {
    hosts: all.slice(0, nodes),
    limits: LIMITS[seed % LIMITS.length],
    isScattered: draw.chance(0.5),
    pinsDatabases: draw.chance(0.5),
    workloads: [],
    calls: [],
  };
  const load = draw.uniform(0.45, 0.65);
  for (let app = 0; loadOf(cluster.hosts) < load && app < 10 * nodes; app++)
    addApplication(draw, cluster, `app${app}`, load);
  const links = regions.flatMap((one, i) => regions.slice(0, i).map((other) => [one, other]));
  return {
    nodes: all.map(({ name, region, price, size }, n) => ({
      name,
      location: region.name,
      pricePerHour: price,
      allocatable: { cpu: `${size.cpu}m`, memory: `${size.memory}Mi` },
      ...(n >= nodes && { billedWhenEmpty: false }),
    })),
    workloads: cluster.workloads,
    calls: cluster.calls,
    latency: {
      pairs: links.map(([g, h]) => ({ from: g.name, to: h.name, microseconds: 1000 * roundTrip(g, h) })),
    },
    ...(draw.chance(0.5) && {
      trafficPrices: links.map(([g, h]) => ({ from: g.name, to: h.name, pricePerGB: 0.09 })),
    }),
  };
}

function drawHost(draw: Random, name: string, region: Region): Host {
  const [cores, memoryPerCore, factor] = draw.pick(TYPES);
  const price = Number((cores * factor * region.pricePerCore).toFixed(4));
  const size = { cpu: 1000 * cores - 200, memory: 900 * cores * memoryPerCore };
  return { name, region, price, size, used: { cpu: 0, memory: 0 } };
}

/** Starts up to 24 services around the emptiest region. Each has one or two earlier ones as callers. */
function addApplication(draw: Random, cluster: Cluster, app: string, load: number): void {
  const { hosts, limits, isScattered, pinsDatabases, workloads, calls } = cluster;
  const [home] = [...Map.groupBy(hosts, ({ region }) => region).values()].sort(
    (a, b) => loadOf(a) - loadOf(b),
  );
  const services: { name: string; on: Host[] }[] = [];
  for (let left = draw.int(6, 24); left > 0 && loadOf(hosts) < load && loadOf(home) < load + 0.1; left--) {
    const isDatabase = services.length > 1 && draw.chance(0.3);
    const kind = isDatabase ? 'database' : 'service';
    const name = `${app}-${kind}-${left}`;
    const callers = draw.shuffled(services).slice(0, isDatabase ? 1 : draw.int(1, 2));
    const limit = draw.pick(limits[kind]);
    const cpu = draw.pick(isDatabase ? [500, 1000] : [100, 250, 250, 500, 500, 1000]);
    const memory = cpu * draw.pick([1, 2, 2, 4]);
    const possible = (isScattered ? hosts : home).filter(
      ({ region, size, used }) =>
        used.cpu + cpu <= 0.92 * size.cpu &&
        used.memory + memory <= size.memory &&
        [home[0], ...callers.flatMap(({ on }) => on)].every(
          (host) => roundTrip(region, host.region) <= limit,
        ),
    );
    // Databases gather on a few nodes, as they would in a pool of their own.
    const on = isDatabase
      ? possible.slice(0, 1)
      : draw.shuffled(possible).slice(0, draw.pick([1, 1, 2, 2, 3]));
    if (on.length === 0) continue;
    for (const { used } of on) Object.assign(used, { cpu: used.cpu + cpu, memory: used.memory + memory });
    workloads.push({
      name,
      requests: { cpu: `${cpu}m`, memory: `${memory}Mi` },
      replicas: on.map((host, i) => ({ name: `${name}-${i}`, node: host.name })),
      ...(isDatabase && pinsDatabases && { movable: false }),
    });
    for (const caller of callers) {
      const stress = draw.int(2000, 4000) * 2 ** draw.int(0, 7);
      calls.push({ from: caller.name, to: name, stress, maxLatencyMicroseconds: 1000 * limit });
    }
    if (!isDatabase) services.push({ name, on });
  }
}
