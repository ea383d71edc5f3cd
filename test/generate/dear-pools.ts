import type { Snapshot, Workload } from '../../src/model/snapshot.ts';
import { random } from '../../src/workloads/random.ts';
import { ZONES } from './fleet.ts';

/** Pools of expensive nodes, none of which can go under a reserve for node loss. Their names start with `dear`. */

const GPU = 'nvidia.com/gpu';

export interface DearPool {
  readonly price: number;
  readonly cores: number;
  readonly gpus?: number;
  /** The replicas on each node, and the share of a node that each takes. */
  readonly replicas: readonly number[];
  readonly size: number;
  readonly isTainted?: boolean;
  readonly hasSelector?: boolean;
  readonly isPinned?: boolean;
}

/** One workload on nodes of its own. A node that its replicas fill has no room for other pods. */
export function dearPool(name: string, pool: DearPool): Snapshot {
  const { price, cores, gpus, replicas, size } = pool;
  const amounts = (share: number): Workload['requests'] => ({
    cpu: `${Math.floor(1000 * cores * share)}m`,
    memory: `${Math.floor(8000 * cores * share)}Mi`,
    ...(gpus && { [GPU]: gpus * share }),
  });
  const nodes = replicas.map((_, n) => ({
    name: `${name}-${n}`,
    pricePerHour: price,
    allocatable: { ...amounts(1), pods: 100 },
    location: ZONES[n % ZONES.length],
    labels: { 'topology.kubernetes.io/zone': ZONES[n % ZONES.length], pool: name },
    ...(pool.isTainted && { taints: [{ key: name, effect: 'NoSchedule' as const }] }),
  }));
  const workload: Workload = {
    name,
    requests: amounts(size),
    replicas: nodes.flatMap((node, n) =>
      Array.from({ length: replicas[n] }, (_, i) => ({ name: `${node.name}-${i}`, node: node.name })),
    ),
    tolerations: [{ key: name, operator: 'Exists' }],
    ...(pool.hasSelector && { nodeSelector: { pool: name } }),
    ...(pool.isPinned && { movable: false }),
  };
  return { nodes, workloads: [workload] };
}

/** @param hasTolerant whether the first movable workload tolerates every taint, which joins all pools */
export function withPools(snapshot: Snapshot, pools: readonly DearPool[], hasTolerant = false): Snapshot {
  const added = pools.map((pool, i) => dearPool(`dear${i}`, pool));
  const tolerant = hasTolerant && snapshot.workloads.find(({ movable }) => movable !== false);
  const own = snapshot.workloads.map(
    (each): Workload => (each === tolerant ? { ...each, tolerations: [{ operator: 'Exists' }] } : each),
  );
  return {
    ...snapshot,
    nodes: [...snapshot.nodes, ...added.flatMap(({ nodes }) => nodes)],
    workloads: [...own, ...added.flatMap(({ workloads }) => workloads)],
  };
}

/** Adds one or two pools: GPU nodes with and without a spare, large hosts, or many full nodes. */
export function besideDearPools(snapshot: Snapshot, seed: number): Snapshot {
  const draws = random(seed + 1_000_003);
  const nodesWith = (each: number, least: number, most: number): number[] =>
    new Array<number>(draws.int(least, most)).fill(each);
  const gpus = (): Pick<DearPool, 'price' | 'cores' | 'gpus'> =>
    draws.pick([
      { price: 98.32, cores: 96, gpus: 8 },
      { price: 32.7726, cores: 96, gpus: 8 },
      { price: 16.288, cores: 192, gpus: 8 },
    ]);
  const kinds: (() => DearPool)[] = [
    () => ({ ...gpus(), replicas: nodesWith(1, 1, 8), size: 1, isPinned: draws.chance(0.3) }),
    () => ({ ...gpus(), replicas: nodesWith(4, 2, 6), size: 1 / 4 }),
    // The taint keeps other pods out of the room that the reserve needs.
    () => ({ ...gpus(), replicas: [6, 6, 5, 5], size: 1 / 8, isTainted: true }),
    () => ({ price: 13.338, cores: 128, replicas: nodesWith(1, 2, 4), size: 1, isPinned: draws.chance(0.3) }),
    () => ({ price: 2.016, cores: 32, replicas: nodesWith(8, 10, 40), size: 1 / 8, hasSelector: true }),
  ];
  const pools = Array.from({ length: draws.int(1, 2) }, () => ({
    isTainted: draws.chance(0.6),
    hasSelector: draws.chance(0.5),
    ...draws.pick(kinds)(),
  }));
  return withPools(snapshot, pools, draws.chance(0.5));
}
