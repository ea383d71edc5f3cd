import { mayArrive } from '../../model/problem.ts';
import { componentsOf } from './components.ts';
import type { Fleet } from './fleet.ts';

/** Nodes that exchange no replica with any others, such as a tainted node pool. */
export interface Pool {
  readonly columns: readonly number[];
  /** The movable groups that start there. */
  readonly groups: readonly number[];
  readonly replicas: number;
}

/** More components than this are merged, the smallest first. */
const MOST_POOLS = 24;

/** The connected components of the graph of possible moves that have movable replicas, the smallest first. */
export function poolsOf({ problem, columns, columnOf }: Fleet): Pool[] {
  const movable = [...problem.groupNode.keys()].filter((group) => problem.groupMovable[group]);
  const homeOf = (group: number): number => columnOf[problem.groupNode[group]];
  const edges: [number, number][] = [];
  for (const groups of Map.groupBy(movable, (group) => problem.arrivalClass[group]).values()) {
    const targets = [...columns.keys()].filter((c) => mayArrive(problem, groups[0], columns[c].nodes[0]));
    if (targets.length === 0) continue;
    for (const c of new Set([...targets, ...groups.map(homeOf)])) edges.push([c, targets[0]]);
  }
  const component = componentsOf(columns.length, edges);
  const rootOf = (c: number): number => component[c];
  const members = Map.groupBy(columns.keys(), rootOf);
  const pools: Pool[] = [...Map.groupBy(movable, (group) => rootOf(homeOf(group)))]
    .map(([root, groups]) => ({
      columns: members.get(root) as number[],
      groups,
      replicas: groups.reduce((sum, group) => sum + problem.groupCount[group], 0),
    }))
    .sort((a, b) => a.replicas - b.replicas);
  if (pools.length <= MOST_POOLS) return pools;
  const small = pools.splice(0, pools.length - MOST_POOLS + 1);
  const rest = {
    columns: small.flatMap((pool) => pool.columns),
    groups: small.flatMap((pool) => pool.groups),
    replicas: small.reduce((sum, pool) => sum + pool.replicas, 0),
  };
  return [...pools, rest];
}
