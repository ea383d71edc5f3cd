import { leastRequest, type Problem, released } from '../../model/problem.ts';
import { sum } from '../core/sum.ts';
import { hasReserve, largestSurge, type ReservedProblem } from '../reserve/scenarios.ts';
import { leastGrowth, mostExcused } from '../reserve/short-room.ts';
import { admits, type Fleet } from './fleet.ts';
import type { Inequality } from './inequality.ts';
import { outageCuts, type ScopeRows, scopeRows } from './reserve-scopes.ts';
import { groupsOf } from './rule-cuts.ts';
import { PROVABLE_REPLICAS } from './tuning.ts';

/**
 * One case of node loss in the choice of nodes. After the loss of any node, the others hold all replicas. So a cut on
 * room also holds without the largest node in use, and the master is solved once for each size that this node may have.
 */
export interface LossCase {
  /** Columns of which at least one node is in use. Empty in the case that no node at all has to be losable. */
  readonly largest: readonly number[];
  /** Columns of larger nodes, of which none is in use. */
  readonly unused: readonly number[];
  /** Those of them that would need larger spare nodes. */
  readonly muchLarger?: readonly number[];
}

/** More sizes than this are merged, which only weakens the bound. */
const MOST_CASES = 6;
/** A node that is larger by up to this factor gets by with about the same spare nodes. */
const SIMILAR_SIZE = 1.25;
/** A node's size counts no resource beyond this multiple of its scarcest, because pods seldom fill the rest. */
const MOST_IMBALANCE = 1.5;

/** Pooled room as kube-scheduler sees it, for all replicas alone and with the pods of a rollout or scale-up. */
export function reserveCuts(fleet: Fleet): ScopeRows {
  const { problem, columns, columnOf } = fleet;
  if (!hasReserve(problem)) return { cuts: [], afterLoss: [] };
  const { resources, reserve, demand } = problem;
  const available = schedulerCapacity(problem);
  const pooled = problem.resourceNames.flatMap((_, k): Inequality[] => {
    // Measured memory bounds the nodes only if every new pod needs it.
    if (k >= problem.requested && (k !== reserve.measured || reserve.demand)) return [];
    let least = 0;
    for (const { residents } of columns)
      for (const { group, count } of residents) least += count * leastRequest(problem, group, k);
    // Nodes that no move may use can still take new pods.
    for (const [node, column] of columnOf.entries())
      if (column < 0 && (problem.kept[node] || reserve.idle.includes(node)))
        least -= available[node * resources + k];
    const nodes = Float64Array.from(columns, (column) =>
      column.nodes.reduce((most, node) => Math.max(most, available[node * resources + k]), 0),
    );
    const requests = (workloads: readonly number[]) => workloads.map((w) => demand[w * resources + k]);
    const growth = requests(leastGrowth(problem)).reduce((a, b) => a + b, 0);
    const extra = Math.max(largestSurge(problem, reserve.rollouts, k), growth);
    if (!nodes.every(Number.isFinite)) return [];
    const cut = { nodes, moves: 0, slots: 0, isCapacity: true };
    return [
      { ...cut, least, survivesLoss: true },
      { ...cut, least: least + extra },
    ];
  });
  const { cuts, afterLoss } = scopeRows(fleet, problem, available);
  const outages = outageCuts(fleet, problem, available);
  const ofMainPool = afterLoss
    .filter((row) => isAboutMainPool(fleet, row))
    .map((row) => ({ ...row, survivesLoss: true }));
  return {
    cuts: [...pooled.filter(({ least }) => least > 0), ...ofMainPool, ...cuts, ...outages],
    afterLoss,
  };
}

/** Whether a row on room counts the whole main pool, but not all side nodes, whose free room weakens the pooled cuts. */
function isAboutMainPool(
  { problem: { isSide }, columns }: Fleet,
  { nodes, isCapacity }: Inequality,
): boolean {
  const omitted = columns.filter((_, c) => nodes[c] === 0);
  return isCapacity && omitted.length > 0 && omitted.every((column) => isSide?.[column.nodes[0]]);
}

/** Like `Fleet.available`, without the limits of the plan's options. */
function schedulerCapacity(problem: ReservedProblem): Float64Array {
  const { resources, use, groupNode, groupCount } = problem;
  const available = problem.reserve.capacity.map((amount, at) => Math.max(amount, use[at]));
  for (let group = 0; group < problem.groups; group++)
    for (let k = 0; k < resources && !problem.groupMovable[group]; k++)
      available[groupNode[group] * resources + k] -= released(problem, group, k) * groupCount[group];
  return available;
}

/** Whether a pod of a lost node can go only where a move could, so that Benders cuts on room survive the loss too. */
export function isLossLikeMoves(problem: Problem): boolean {
  if (!hasReserve(problem) || problem.peaks > 0 || problem.release) return false;
  const { reserve, resources, capacity, nodes, arrivalClass, arrivable, demand, replicas } = problem;
  const totals = problem.resourceNames.map((_, k) =>
    replicas.reduce((sum, count, w) => sum + count * demand[w * resources + k], 0),
  );
  if (capacity.some((amount, at) => amount < Math.min(reserve.capacity[at], totals[at % resources])))
    return false;
  const compared = new Map<Uint8Array, Set<number>>();
  return reserve.allowed.every((allowed, group) => {
    const kind = arrivalClass[group];
    const kinds = compared.get(allowed) ?? new Set();
    if (!problem.groupMovable[group] || kinds.has(kind)) return true;
    compared.set(allowed, kinds.add(kind));
    return allowed.every((is, node) => is <= arrivable[kind * nodes + node]);
  });
}

/**
 * The cases that together cover every plan, as those of any subset of the losable nodes do. Side nodes are left out,
 * because their size says nothing about the main pool's spare nodes. Empty if the reserve says nothing about node loss.
 */
export function lossCases(fleet: Fleet): LossCase[] {
  const { problem, columns } = fleet;
  if (!hasReserve(problem)) return [];
  const { reserve, resources, requested, groupWorkload, groupMovable } = problem;
  // With few replicas, the loss of a side node often decides the proof, and the prover needs no advice on sizes.
  const isSide = problem.movableReplicas > PROVABLE_REPLICAS ? problem.isSide : undefined;
  const movable = new Set(groupWorkload.filter((_, group) => groupMovable[group]));
  if ([...movable].some((w) => !reserve.rescheduled[w])) return [];
  const isLosable = (node: number): boolean => {
    if (!reserve.losable[node] || isSide?.[node]) return false;
    const { exempt, allowance } = mostExcused(problem, [node]);
    return ![...exempt, ...allowance.keys()].some((w) => mayEndOn(fleet, w, node));
  };
  const total = new Float64Array(requested).fill(1);
  for (const [at, amount] of problem.use.entries())
    if (at % resources < requested && !isSide?.[Math.floor(at / resources)]) total[at % resources] += amount;
  const sharesOf = (c: number): Float64Array => {
    const shares = total.map((all, k) => reserve.capacity[columns[c].nodes[0] * resources + k] / all);
    const most = Math.min(1, MOST_IMBALANCE * Math.min(...shares.filter((share) => share > 0)));
    return shares.map((share, k) => (problem.resourceNames[k] === 'pods' ? 0 : Math.min(most, share)));
  };
  const sizeOf = (c: number): number => sum(sharesOf(c));
  const dominantShare = (c: number): number => Math.max(...sharesOf(c));
  const losable = [...columns.keys()].filter((c) => columns[c].nodes.every(isLosable));
  const classes = merged([...Map.groupBy(losable, sizeOf)].sort(([a], [b]) => b - a));
  const cases: LossCase[] = [];
  for (const [i, largest] of [...classes, []].entries()) {
    const unused = classes.slice(0, i).flat();
    const limit = SIMILAR_SIZE * largest.reduce((most, c) => Math.max(most, dominantShare(c)), 0);
    cases.push({ largest, unused, muchLarger: unused.filter((c) => dominantShare(c) > limit) });
    if (largest.some((c) => columns[c].least > 0)) break;
  }
  return classes.length > 0 ? cases : [];
}

/** Whether some plan may leave a movable replica of the workload on the node. */
function mayEndOn(fleet: Fleet, workload: number, node: number): boolean {
  const { problem } = fleet;
  const demand = problem.demand.subarray(workload * problem.resources, (workload + 1) * problem.resources);
  return groupsOf(problem, [workload]).some(
    (group) =>
      problem.groupMovable[group] &&
      (problem.groupNode[group] === node || admits(fleet, node, { group, demand, count: 1 })),
  );
}

/** Joins the closest sizes. @param sizes each with its columns, the largest first */
function merged(sizes: [size: number, columns: number[]][]): number[][] {
  const classes = sizes.map(([size, columns]) => ({ most: size, least: size, columns }));
  while (classes.length > MOST_CASES) {
    const spreads = classes
      .slice(1)
      .map(({ least }, i) => (classes[i].most - least) / Math.sqrt(classes[i].most));
    const at = spreads.indexOf(Math.min(...spreads));
    const [larger, smaller] = [classes[at], classes[at + 1]];
    classes.splice(at, 2, {
      ...larger,
      least: smaller.least,
      columns: [...larger.columns, ...smaller.columns],
    });
  }
  return classes.map(({ columns }) => columns);
}
