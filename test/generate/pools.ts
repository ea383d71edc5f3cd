/** Clusters of several small node pools, with taints, selectors and unequal types. Each pool is 35 to 65 % full. */
import { HOSTNAME } from '../../src/model/scheduling/pod-selection.ts';
import type { Node, Snapshot, Workload } from '../../src/model/snapshot.ts';
import { sum } from '../../src/solver/core/sum.ts';
import { type Random, random } from './random.ts';
import { range, ZONE } from './zoned-regions.ts';

const GPU = 'nvidia.com/gpu';
const ZONES = ['a', 'b', 'c'];
/** Ends the filling of a pool whose free room is too scattered for its pods. */
const MOST_DRAWS = 4000;

interface PoolKind {
  readonly types: readonly (readonly [cores: number, gib: number, price: number, gpus?: number])[];
  readonly nodes: readonly [least: number, most: number];
  /** Of its pods. */
  readonly millicores: readonly number[];
  readonly gibPerCore: readonly number[];
}

// biome-ignore format: a table
const KINDS = {
  system: { types: [[2, 8, 0.096], [4, 16, 0.192]], nodes: [3, 4], millicores: [10, 50, 100, 100, 200], gibPerCore: [2, 4] },
  general: { types: [[8, 32, 0.384], [16, 64, 0.768], [4, 16, 0.192]], nodes: [5, 12], millicores: [100, 250, 250, 500, 500, 1000], gibPerCore: [1, 2, 4, 6] },
  memory: { types: [[8, 64, 0.504], [16, 128, 1.008], [32, 256, 2.016]], nodes: [4, 9], millicores: [500, 1000, 1000, 2000], gibPerCore: [6, 8, 12] },
  arm: { types: [[8, 32, 0.3264], [4, 16, 0.1632], [16, 64, 0.6528]], nodes: [4, 10], millicores: [100, 250, 500, 500, 1000], gibPerCore: [2, 4] },
  spot: { types: [[8, 16, 0.13], [16, 32, 0.26], [8, 32, 0.15]], nodes: [4, 12], millicores: [250, 500, 1000, 1000], gibPerCore: [1, 2] },
  gpu: { types: [[8, 32, 1.212, 1], [48, 192, 5.672, 4], [96, 1152, 32.77, 8]], nodes: [2, 6], millicores: [3000, 4000, 6000], gibPerCore: [4] },
} satisfies Record<string, PoolKind>;

export type PoolName = keyof typeof KINDS;
const NAMES = Object.keys(KINDS) as PoolName[];

/** Millicores, MiB, pods and GPUs. */
type Amounts = number[];

interface Machine {
  readonly name: string;
  readonly zone: string;
  readonly price: number;
  readonly room: Amounts;
  readonly used: Amounts;
}

interface App {
  readonly requests: Amounts;
  readonly on: Machine[];
  readonly isApart: boolean;
  readonly hasBudget: boolean;
  readonly isPinned: boolean;
}

/** A system pool, a general one, and none to four more. Five seeds in a row have each number of pools once. */
export function drawPoolNames(seed: number): PoolName[] {
  const [system, general, ...others] = NAMES;
  return [
    system,
    general,
    ...random(seed)
      .shuffled(others)
      .slice(0, seed % 5),
  ];
}

/** @param scale multiplies the number of nodes */
export function poolCluster(
  seed: number,
  names: readonly PoolName[] = drawPoolNames(seed),
  scale = 1,
): Snapshot {
  // A pool has its own draws, so it is the same beside any others.
  const pools = NAMES.flatMap((name, i) =>
    names.includes(name) ? [drawPool(name, random(10 * seed + i), scale)] : [],
  );
  return {
    nodes: pools.flatMap(({ nodes }) => nodes),
    workloads: pools.flatMap(({ workloads }) => workloads),
    disruptionBudgets: pools.flatMap(({ disruptionBudgets = [] }) => disruptionBudgets),
  };
}

function drawPool(pool: PoolName, draws: Random, scale: number): Snapshot {
  const kind: PoolKind = KINDS[pool];
  const hasGpus = pool === 'gpu';
  const types = range(draws.chance(0.3) && !hasGpus ? 2 : 1).map(() => draws.pick(kind.types));
  const isTainted = (draws.chance(0.6) || hasGpus) && pool !== 'general';
  const isSelected = (draws.chance(0.7) || !isTainted) && pool !== 'general';
  const fill = hasGpus ? draws.pick([0.5, 0.75, 1]) : draws.uniform(0.35, 0.65);
  const machines = range(Math.round(scale * draws.int(...kind.nodes))).map((n): Machine => {
    const [cores, gib, price, gpus = 0] = types[n % types.length];
    const room = [1000 * cores - 250, 940 * gib - 500, cores < 4 ? 25 : cores < 16 ? 54 : 106, gpus];
    return { name: `${pool}${n}`, zone: ZONES[n % ZONES.length], price, room, used: room.map(() => 0) };
  });
  const apps: App[] = [];
  for (let left = MOST_DRAWS; left > 0 && !isFilled(machines, fill); left--) {
    const app = drawApp(kind, Number(hasGpus), machines, draws);
    if (app.on.length > 0) apps.push(app);
  }
  const nameOf = (app: App): string => `${pool}-w${apps.indexOf(app)}`;
  return {
    nodes: machines.map((machine) => ({
      ...nodeOf(machine, pool),
      ...(isTainted && { taints: [{ key: pool, effect: 'NoSchedule' }] }),
    })),
    workloads: apps.map((app) => ({
      ...workloadOf(app, nameOf(app)),
      ...(isSelected && { nodeSelector: { pool } }),
      ...(isTainted && { tolerations: [{ key: pool, operator: 'Exists' }] }),
    })),
    disruptionBudgets: apps
      .filter(({ hasBudget }) => hasBudget)
      .map((app) => ({ name: nameOf(app), workloads: [nameOf(app)], maxUnavailable: 1 })),
  };
}

function isFilled(machines: readonly Machine[], fill: number): boolean {
  return machines[0].room.some((_, k) => {
    const used = sum(machines.map(({ used }) => used[k]));
    return used > 0 && used >= fill * sum(machines.map(({ room }) => room[k]));
  });
}

/** Each replica starts on the emptier of two random nodes that take it. */
function drawApp(kind: PoolKind, gpus: number, machines: readonly Machine[], draws: Random): App {
  const cpu = draws.pick(kind.millicores);
  const replicas = draws.pick([1, 1, 2, 2, 2, 3, 3, 4, 6]);
  const isApart = !draws.chance(0.85) && replicas > 1 && replicas <= 3;
  const requests = [cpu, 64 * Math.ceil((cpu * draws.pick(kind.gibPerCore)) / 64), 1, gpus];
  const hasBudget = replicas > 1 && draws.chance(0.4);
  const isPinned = replicas === 1 && draws.chance(0.06);
  const loadOf = ({ used, room }: Machine): number => used[0] / room[0] + used[1] / room[1];
  const on: Machine[] = [];
  while (on.length < replicas) {
    const fitting = machines.filter(
      (one) =>
        requests.every((amount, k) => one.used[k] + amount <= one.room[k]) && !(isApart && on.includes(one)),
    );
    if (fitting.length === 0) break;
    const [first, second] = [draws.pick(fitting), draws.pick(fitting)];
    const host = loadOf(second) < loadOf(first) ? second : first;
    for (const [k, amount] of requests.entries()) host.used[k] += amount;
    on.push(host);
  }
  return { requests, on, isApart, hasBudget, isPinned };
}

function quantitiesOf([cpu, memory, , gpus]: Amounts): Workload['requests'] {
  return { cpu: `${cpu}m`, memory: `${memory}Mi`, ...(gpus > 0 && { [GPU]: gpus }) };
}

function nodeOf({ name, zone, price, room }: Machine, pool: PoolName): Node {
  return {
    name,
    location: zone,
    pricePerHour: price,
    allocatable: { ...quantitiesOf(room), pods: room[2] },
    labels: { [ZONE]: zone, [HOSTNAME]: name, pool },
  };
}

function workloadOf({ requests, on, isApart, isPinned }: App, name: string): Workload {
  const labels = { app: name };
  const term = { topologyKey: HOSTNAME, labelSelector: { matchLabels: labels } };
  return {
    name,
    labels,
    requests: quantitiesOf(requests),
    replicas: on.map((machine, i) => ({ name: `${name}-${i}`, node: machine.name })),
    ...(isPinned && { movable: false }),
    ...(isApart && {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    }),
  };
}
