/** Fleets in several zones, and a model of kube-scheduler that fills them. It shares no code with the solver or the checker. */
import { nodesToRemove } from '../../src/model/plan/removable.ts';
import type { Plan } from '../../src/model/plan.ts';
import type { OpenablePool } from '../../src/model/snapshot/node-groups.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { type Random, random } from './random.ts';

const ZONE = 'topology.kubernetes.io/zone';
/** Millicores, MiB and the price per hour. */
const TYPES = {
  small: [1800, 7000, 0.096],
  medium: [3700, 14_500, 0.192],
  large: [7700, 30_000, 0.384],
  huge: [15_700, 60_000, 0.768],
  compute: [7700, 14_000, 0.34],
} as const;
/** What a replica on the same node, and one in the same zone, take from a node's score. */
const SPREAD = { node: 0.5, zone: 0.2 };
const ORDERS = 10;

export type NodeType = keyof typeof TYPES;

interface Host {
  readonly name: string;
  readonly zone: string;
  readonly size: readonly number[];
  readonly price: number;
}

interface App {
  readonly name: string;
  /** Millicores and MiB. */
  readonly need: readonly number[];
  /** The node of each replica. */
  readonly on: readonly string[];
}

export interface Fleet {
  readonly hosts: readonly Host[];
  readonly apps: readonly App[];
}

export interface Shape {
  readonly nodes: number;
  /** The share of the CPU that pods request. */
  readonly load: number;
  readonly zones?: number;
  readonly types?: readonly NodeType[];
}

export function drawSettled(seed: number, { nodes, load, zones = 3, types = ['medium'] }: Shape): Fleet {
  const draws = random(seed);
  const hosts = Array.from({ length: nodes }, (_, i): Host => {
    const [cpu, memory, price] = TYPES[draws.pick([...types])];
    return { name: `n${i}`, zone: `eu-west-1${'abc'[i % zones]}`, size: [cpu, memory], price };
  });
  const sizes = draws.pick([
    [50, 100, 100, 250, 250, 500, 1000],
    [100, 200, 250, 500],
    [50, 100, 100, 250, 300, 500, 750, 1500],
  ]);
  const scheduler = new Scheduler({ hosts, apps: [] }, draws);
  const wanted: App[] = [];
  for (let left = load * hosts.reduce((sum, { size }) => sum + size[0], 0); left > 0;) {
    const cpu = draws.pick(sizes);
    const on = new Array<string>(draws.pick([1, 1, 2, 2, 3, 3, 4, 6])).fill('');
    wanted.push({ name: `app${wanted.length}`, need: [cpu, cpu * draws.pick([1, 2, 2, 3, 4])], on });
    left -= cpu * on.length;
  }
  const apps = wanted
    .toSorted((a, b) => b.need[0] - a.need[0])
    .map((app) => ({
      ...app,
      on: app.on.reduce((on: string[]) => on.concat(scheduler.bind(app, on) ?? []), []),
    }));
  return rolled({ hosts, apps: apps.filter(({ on }) => on.length > 0) }, seed);
}

export function snapshotOf({ hosts, apps }: Fleet): Snapshot {
  const amounts = ([cpu, memory]: readonly number[]) => ({ cpu: `${cpu}m`, memory: `${memory}Mi` });
  return {
    nodes: hosts.map(({ name, zone, size, price }) => ({
      ...{ name, location: zone, labels: { [ZONE]: zone } },
      ...{ allocatable: amounts(size), pricePerHour: price },
    })),
    workloads: apps.map(({ name, need, on }) => ({
      name,
      requests: amounts(need),
      replicas: on.map((node) => ({ node })),
    })),
  };
}

/** In each zone, nodes like the fleet's own at a share of their price. */
export function twinsOf(fleet: Fleet, share: number): OpenablePool[] {
  const kinds = Map.groupBy(snapshotOf(fleet).nodes, (node) => `${node.location} ${node.pricePerHour}`);
  return Array.from(kinds.values(), (nodes, at) => ({
    ...nodes[0],
    name: `twin${at}-of-${nodes[0].name}`,
    pricePerHour: (share * Number(nodes[0].pricePerHour)).toFixed(4),
    count: nodes.length + 1,
  }));
}

/** The fleet once the plan has run and its nodes are gone. Its new nodes must come from `twinsOf`. */
export function fleetAfter({ hosts, apps }: Fleet, plan: Plan): Fleet {
  const removed = new Set(nodesToRemove(plan));
  const opened = (plan.opened ?? []).map(({ node, pricePerHour }) => ({
    ...(hosts.find(({ name }) => node.split('-')[2] === name) as Host),
    ...{ name: node, price: Number(pricePerHour) },
  }));
  const placed = new Map(plan.placement.map(({ workload, nodes }) => [workload, Object.entries(nodes)]));
  return {
    hosts: [...hosts.filter(({ name }) => !removed.has(name)), ...opened],
    apps: apps.map((app) => ({
      ...app,
      on:
        placed.get(`default/${app.name}`)?.flatMap(([node, count]) => new Array(count).fill(node)) ?? app.on,
    })),
  };
}

/** The fleet after a rolling update of every workload. A pod stays where no node has room for its successor. */
export function rolled(fleet: Fleet, seed: number): Fleet {
  const draws = random(seed);
  const scheduler = new Scheduler(fleet, draws);
  const apps = draws.shuffled([...fleet.apps]).map((app) => {
    const on: string[] = [];
    for (const old of app.on) {
      const node = scheduler.bind(app, on);
      if (node) scheduler.take(app, old, -1);
      on.push(node ?? old);
    }
    return { ...app, on };
  });
  return { ...fleet, apps };
}

/** For the worst zone: its pods, and how many of them random orders leave Pending on average. */
export function worstOutage(fleet: Fleet): { lost: number; pending: number } {
  const draws = random(1);
  const outages = Array.from(Map.groupBy(fleet.hosts, ({ zone }) => zone).values(), (hosts) => {
    const gone = new Set(hosts.map(({ name }) => name));
    const lost = fleet.apps.flatMap((app) => app.on.flatMap((node) => (gone.has(node) ? app : [])));
    const rest = { ...fleet, hosts: fleet.hosts.filter(({ name }) => !gone.has(name)) };
    let pending = 0;
    for (let order = 0; order < ORDERS; order++) {
      const scheduler = new Scheduler(rest, draws);
      pending += draws.shuffled([...lost]).filter((app) => !scheduler.bind(app, [])).length / ORDERS;
    }
    return { lost: lost.length, pending };
  });
  return outages.reduce((worst, each) => (each.pending > worst.pending ? each : worst));
}

/** The pods on the least populated nodes, if as many of each zone and price go. No plan with these counts moves fewer. */
export function floorOf({ hosts, apps }: Fleet, plan: Plan): number {
  const removed = new Set(nodesToRemove(plan));
  const pods = Map.groupBy(
    apps.flatMap(({ on }) => on),
    (node) => node,
  );
  return [...Map.groupBy(hosts, ({ zone, price }) => `${zone} ${price}`).values()]
    .flatMap((same) =>
      same
        .map(({ name }) => pods.get(name)?.length ?? 0)
        .sort((a, b) => a - b)
        .slice(0, same.filter(({ name }) => removed.has(name)).length),
    )
    .reduce((sum, count) => sum + count, 0);
}

class Scheduler {
  readonly #hosts: ReadonlyMap<string, Host & { free: number[] }>;
  readonly #draws: Random;

  constructor({ hosts, apps }: Fleet, draws: Random) {
    this.#hosts = new Map(hosts.map((host) => [host.name, { ...host, free: [...host.size] }]));
    this.#draws = draws;
    for (const app of apps) for (const node of app.on) this.take(app, node, 1);
  }

  /** The scores for free room and for balance add up to the share of the scarcer resource. @param siblings their nodes */
  bind(app: App, siblings: readonly string[]): string | undefined {
    const zones = siblings.map((node) => this.#hosts.get(node)?.zone);
    let best: string | undefined;
    let most = Number.NEGATIVE_INFINITY;
    for (const { name, zone, size, free } of this.#hosts.values()) {
      const share = Math.min((free[0] - app.need[0]) / size[0], (free[1] - app.need[1]) / size[1]);
      if (share < 0) continue;
      const crowding =
        SPREAD.node * siblings.filter((node) => node === name).length +
        SPREAD.zone * zones.filter((other) => other === zone).length;
      const score = share - crowding + this.#draws.uniform(0, 0.01);
      if (score > most) [best, most] = [name, score];
    }
    if (best) this.take(app, best, 1);
    return best;
  }

  take({ need }: App, node: string, count: 1 | -1): void {
    const free = this.#hosts.get(node)?.free ?? [];
    for (const k of free.keys()) free[k] -= count * need[k];
  }
}
