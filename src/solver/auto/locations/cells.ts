import type { AtMost, Even, Skew } from '../../../model/problem/forms.ts';
import { hasLatencyLimits, type Problem } from '../../../model/problem.ts';
import { admissionKey, type Fleet } from '../../selection/fleet.ts';

/** With more cells than this, finer distinctions are dropped; with more locations, there is no location search. */
const MOST_CELLS = 256;
/** Up to so many nodes, rules about single nodes split cells too, because a location may keep only one or two. */
const FEW_NODES = 24;

/** Nodes that the location search treats as one: same location, same zones, and open to the same replicas. */
export interface Cells {
  readonly count: number;
  /** −1 for a node that can host nothing, [node]. */
  readonly cellOf: Int32Array;
  readonly nodes: readonly (readonly number[])[];
  readonly location: Int32Array;
  /** Cells of each location. */
  readonly inLocation: readonly (readonly number[])[];
  /** Cells that differ only in their zones form a pool. Pools are numbered from `count` on; −1 for a cell alone, [cell]. */
  readonly poolOf: Int32Array;
  /** 1 where some node of the cell admits the arrival class, [class * count + cell]. */
  readonly admits: Uint8Array;
  /** The rules that count a workload and cannot tell the nodes of a cell apart, [workload]. */
  readonly rulesOf: readonly (readonly CellRule[])[];
  /** The number of domains of all these rules together. */
  readonly domains: number;
}

export interface CellRule {
  readonly rule: AtMost | Even | Skew;
  /** −1 for a cell in no domain, [cell]. */
  readonly domainOf: Int32Array;
  /** The position of its first domain among those of all rules. */
  readonly offset: number;
}

/** Undefined where locations do not matter, or are too many. */
export function cellsOf({ problem, columnOf }: Fleet): Cells | undefined {
  if (problem.locations < 2 || !(hasLatencyLimits(problem) || problem.communication)) return undefined;
  const usable = [...columnOf.keys()].filter((node) => columnOf[node] >= 0);
  let nodes = split([usable], (node) => problem.location[node]);
  if (nodes.length > MOST_CELLS) return undefined;
  const refine = (keyOf: (node: number) => unknown): void => {
    const finer = split(nodes, keyOf);
    if (finer.length <= MOST_CELLS) nodes = finer;
  };
  refine((node) => admissionKey(problem, node));
  const pools = nodes;
  const maps = new Map(problem.domainRules.map(({ domainOf, domains }) => [domainOf, domains]));
  for (const [domainOf, domains] of maps)
    if (usable.length <= FEW_NODES || domains < domainOf.filter((domain) => domain >= 0).length)
      refine((node) => domainOf[node]);
  const [cellOf, poolOfNode] = [indexOf(problem, nodes), indexOf(problem, pools)];
  const location = Int32Array.from(nodes, ([node]) => problem.location[node]);
  const inLocation = Array.from({ length: problem.locations }, (): number[] => []);
  for (const [cell, g] of location.entries()) inLocation[g].push(cell);
  const admits = new Uint8Array((problem.arrivable.length / problem.nodes) * nodes.length);
  for (const [at, isOpen] of problem.arrivable.entries())
    if (isOpen && cellOf[at % problem.nodes] >= 0)
      admits[Math.floor(at / problem.nodes) * nodes.length + cellOf[at % problem.nodes]] = 1;
  const poolOf = Int32Array.from(nodes, (own) =>
    pools[poolOfNode[own[0]]].length > own.length ? nodes.length + poolOfNode[own[0]] : -1,
  );
  return {
    count: nodes.length,
    cellOf,
    nodes,
    location,
    inLocation,
    poolOf,
    admits,
    ...cellRules(problem, nodes),
  };
}

function split(lists: readonly number[][], keyOf: (node: number) => unknown): number[][] {
  return lists.flatMap((list) => [...Map.groupBy(list, keyOf).values()]);
}

function indexOf({ nodes }: Problem, lists: readonly number[][]): Int32Array {
  const index = new Int32Array(nodes).fill(-1);
  for (const [i, list] of lists.entries()) for (const node of list) index[node] = i;
  return index;
}

function cellRules(problem: Problem, cells: readonly number[][]): Pick<Cells, 'rulesOf' | 'domains'> {
  const byCell = new Map<Int32Array, Int32Array>();
  for (const map of new Set(problem.domainRules.map(({ domainOf }) => domainOf)))
    if (cells.every((nodes) => nodes.every((node) => map[node] === map[nodes[0]])))
      byCell.set(
        map,
        Int32Array.from(cells, ([node]) => map[node]),
      );
  const rulesOf = new Array<CellRule[]>(problem.workloads).fill([]);
  let domains = 0;
  for (const rule of problem.domainRules) {
    const domainOf = byCell.get(rule.domainOf);
    if (!domainOf || rule.form === 'partner') continue;
    const cellRule = { rule, domainOf, offset: domains };
    for (const w of rule.counted) rulesOf[w] = [...rulesOf[w], cellRule];
    domains += rule.domains;
  }
  return { rulesOf, domains };
}
