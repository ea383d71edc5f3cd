/** Applications with heavy traffic in several clouds, with zones, latency limits and pinned stores. All figures are drawn. */
import type { Node, Snapshot, Workload } from '../../src/model/snapshot.ts';
import type { Request } from './all-features.ts';
import { type Random, random } from './random.ts';

type Call = NonNullable<Snapshot['calls']>[number];

/** Millicores and MiB. */
interface Size {
  cpu: number;
  memory: number;
}

interface Region {
  readonly name: string;
  readonly cloud: number;
  readonly pricePerCore: number;
  /** A point on a line whose distances are round trips in microseconds. */
  readonly position: number;
  readonly types: readonly (typeof TYPES)[keyof typeof TYPES][];
}

interface Host {
  readonly name: string;
  readonly region: Region;
  readonly zone: string;
  readonly price: number;
  readonly size: Size;
  readonly used: Size;
}

interface Service {
  readonly name: string;
  readonly isStore: boolean;
  readonly size: Size;
  readonly replicas: number;
  /** Positions of earlier services. */
  readonly callers: readonly number[];
}

/** `factor` is the price per core beside a general-purpose type's. */
const TYPES = {
  small: { cores: 4, gibPerCore: 4, factor: 1 },
  large: { cores: 8, gibPerCore: 4, factor: 1 },
  compute: { cores: 8, gibPerCore: 2, factor: 0.87 },
  memory: { cores: 4, gibPerCore: 8, factor: 1.33 },
};
/** USD per GB. */
const TARIFF = { zones: 0.01, regions: 0.02, clouds: [0.08, 0.09, 0.12] };
/** Microseconds. */
const DELAY = { zones: 700, regions: 2000 };
/** No node starts fuller than this. */
const FULLEST = 0.9;
/** Applications that found no room, after which the cluster counts as full. */
const MOST_FAILURES = 40;

/**
 * 24 to 60 running nodes in three to five regions, 50 to 65% full, and up to half as many for rent. In two clusters of
 * three, each region has one type with much CPU and one with much memory.
 */
export function cloudApplications(seed: number, nodes = 24 + 12 * (seed % 4)): Request {
  const draw = random(seed + 43_000_019);
  const regions = drawRegions(draw);
  const zones = draw.int(1, 3);
  const hosts = Array.from({ length: Math.round(nodes * draw.pick([1, 1.25, 1.5])) }, (_, n) =>
    drawHost(draw, n, regions[n % regions.length], Math.floor(n / regions.length) % zones),
  );
  const running = hosts.slice(0, nodes);
  const load = draw.uniform(0.5, 0.65);
  const pinnedShare = draw.pick([0, 0.5, 1]);
  const strayShare = draw.pick([0, 0.25]);
  const workloads: Workload[] = [];
  const calls: Call[] = [];
  for (let app = 0, failures = 0; loadOf(running) < load && failures < MOST_FAILURES; app++) {
    const services = drawServices(draw, `app${app}`);
    const home = draw.pick(regions);
    const placed = place(draw, services, running, () =>
      draw.chance(strayShare) ? draw.pick(regions) : home,
    );
    if (!placed) {
      failures += 1;
      continue;
    }
    const isPinned = draw.chance(pinnedShare);
    workloads.push(...services.map((service, i) => workloadOf(service, placed[i], isPinned)));
    calls.push(...drawCalls(draw, services, placed));
  }
  return { snapshot: { nodes: hosts.map(nodeOf), workloads, calls, ...networkOf(hosts) }, options: {} };
}

function drawRegions(draw: Random): Region[] {
  const isMixed = draw.chance(2 / 3);
  return Array.from({ length: draw.int(3, 5) }, (_, r): Region => {
    const cloud = r < 2 ? r : draw.int(0, TARIFF.clouds.length - 1);
    return {
      name: `cloud${cloud}-region${r}`,
      cloud,
      pricePerCore: draw.uniform(0.032, 0.058),
      position: 1000 * draw.int(0, 30),
      types: isMixed ? [TYPES.compute, TYPES.memory] : [TYPES.small, draw.pick(Object.values(TYPES))],
    };
  });
}

function drawHost(draw: Random, n: number, region: Region, zone: number): Host {
  const { cores, gibPerCore, factor } = draw.pick(region.types);
  return {
    name: `node-${n}`,
    region,
    zone: `${region.name}${'abc'[zone]}`,
    price: Number((cores * factor * region.pricePerCore).toFixed(4)),
    size: { cpu: 1000 * cores - 150, memory: 920 * cores * gibPerCore },
    used: { cpu: 0, memory: 0 },
  };
}

/** A gateway, services that one or two earlier ones call, and a store behind some of them. */
function drawServices(draw: Random, app: string): Service[] {
  const sizeOf = (cpu: number, mibPerMillicore: number): Size => ({ cpu, memory: cpu * mibPerMillicore });
  const services = Array.from({ length: draw.int(5, 18) }, (_, i): Service => {
    const callers = i === 0 ? [] : [draw.int(0, i >> 1), ...(draw.chance(0.4) ? [draw.int(0, i - 1)] : [])];
    return {
      name: `${app}-service${i}`,
      isStore: false,
      size: sizeOf(draw.pick([100, 150, 250, 400, 600, 1000]), draw.pick([1, 2, 2, 3, 4])),
      replicas: i === 0 ? draw.int(2, 4) : draw.int(1, 3),
      callers: [...new Set(callers)],
    };
  });
  const stores = [...services.keys()].filter((i) => i === 1 || draw.chance(0.3));
  return services.concat(
    stores.map((i) => ({
      name: `${app}-store${i}`,
      isStore: true,
      size: sizeOf(draw.pick([250, 500, 1000]), draw.int(4, 7)),
      replicas: 1,
      callers: [i],
    })),
  );
}

/**
 * Puts each replica on a node of its own. A store is in its caller's region.
 * @returns the nodes of each service; undefined, with nothing placed, if a replica finds no room
 */
function place(
  draw: Random,
  services: readonly Service[],
  running: readonly Host[],
  drawRegion: () => Region,
): Host[][] | undefined {
  const before = running.map(({ used }) => ({ ...used }));
  const placed: Host[][] = [];
  for (const { isStore, size, replicas, callers } of services) {
    const region = isStore ? placed[callers[0]][0].region : drawRegion();
    const fitting = running.filter(
      (host) =>
        host.region === region &&
        host.used.cpu + size.cpu <= FULLEST * host.size.cpu &&
        host.used.memory + size.memory <= FULLEST * host.size.memory,
    );
    // Stores gather on the first nodes, which leaves the others free to go.
    const chosen = (isStore ? fitting : draw.shuffled(fitting)).slice(0, replicas);
    if (chosen.length === 0) {
      for (const [n, host] of running.entries()) Object.assign(host.used, before[n]);
      return undefined;
    }
    for (const { used } of chosen) {
      used.cpu += size.cpu;
      used.memory += size.memory;
    }
    placed.push(chosen);
  }
  return placed;
}

/** Every limit holds at the start. */
function drawCalls(draw: Random, services: readonly Service[], placed: readonly Host[][]): Call[] {
  const bytesPerSecond = draw.pick([3000, 10_000, 30_000]);
  return services.flatMap(({ name, isStore, callers }, callee) =>
    callers.map((caller): Call => {
      const today = delayOf(placed[caller][0], placed[callee][0]);
      const limit = 1000 * draw.pick(isStore ? [2, 5, 10] : [10, 20, 40]);
      return {
        from: services[caller].name,
        to: name,
        stress: bytesPerSecond * (isStore ? 3 : 1) * 2 ** draw.int(0, 6),
        ...((isStore || draw.chance(0.5)) && { maxLatencyMicroseconds: Math.max(limit, today) }),
      };
    }),
  );
}

function loadOf(hosts: readonly Host[]): number {
  const used = hosts.reduce((sum, host) => sum + host.used.cpu, 0);
  return used / hosts.reduce((sum, host) => sum + host.size.cpu, 0);
}

function delayOf(one: Host, other: Host): number {
  if (one.region === other.region) return one.zone === other.zone ? 0 : DELAY.zones;
  return DELAY.regions + Math.abs(one.region.position - other.region.position);
}

function tariffOf({ region: from }: Host, { region: to }: Host): number {
  if (from === to) return TARIFF.zones;
  return from.cloud === to.cloud ? TARIFF.regions : TARIFF.clouds[from.cloud];
}

function networkOf(hosts: readonly Host[]): Pick<Snapshot, 'latency' | 'trafficPrices'> {
  const zones = [...new Map(hosts.map((host) => [host.zone, host])).values()];
  const links = zones.flatMap((from) => zones.filter((to) => to !== from).map((to) => ({ from, to })));
  return {
    latency: {
      pairs: links
        .filter(({ from, to }) => from.zone < to.zone)
        .map(({ from, to }) => ({ from: from.zone, to: to.zone, microseconds: delayOf(from, to) })),
    },
    trafficPrices: links.map(({ from, to }) => ({
      from: from.zone,
      to: to.zone,
      pricePerGB: tariffOf(from, to),
    })),
  };
}

function nodeOf({ name, region, zone, price, size, used }: Host): Node {
  return {
    name,
    location: zone,
    labels: { 'topology.kubernetes.io/region': region.name, 'topology.kubernetes.io/zone': zone },
    pricePerHour: price,
    allocatable: { cpu: `${size.cpu}m`, memory: `${size.memory}Mi` },
    ...(used.cpu === 0 && { billedWhenEmpty: false }),
  };
}

function workloadOf({ name, isStore, size }: Service, hosts: readonly Host[], isPinned: boolean): Workload {
  return {
    name,
    requests: { cpu: `${size.cpu}m`, memory: `${size.memory}Mi` },
    replicas: hosts.map((host, i) => ({ name: `${name}-${i}`, node: host.name })),
    ...(isStore && isPinned && { movable: false }),
  };
}
