/** Quick proofs that a demand cannot be met, which save a solver run. */
import { mayArrive, type Problem, released } from '../model/problem.ts';
import type { Demand } from './demand.ts';

/**
 * A quick certificate that no plan meets the demand: a demanded replica is pinned, or fits no node even with all
 * movable replicas gone, or no replica can move first, or the remaining nodes lack capacity in total. False proves
 * nothing.
 */
export function isImpossible(problem: Problem, demand: Demand): boolean {
  const { groups, groupNode, groupWorkload, groupMovable, groupCount, nodeNames, workloadNames } = problem;
  const leaving = Uint8Array.from(nodeNames, () => 0);
  for (const name of demand.kind === 'empty' ? demand.nodes : []) leaving[nodeNames.indexOf(name)] = 1;
  const pinned = pinnedUse(problem);
  const workload = demand.kind === 'move' ? workloadNames.indexOf(demand.workload) : -1;
  let replicas = 0;
  let canMove = false;
  for (let group = 0; group < groups; group++) {
    const isDemanded =
      demand.kind === 'empty' ? leaving[groupNode[group]] : groupWorkload[group] === workload;
    if (!isDemanded) continue;
    const canMoveGroup = groupMovable[group] === 1 && hasTarget(problem, group, leaving, pinned);
    if (demand.kind === 'empty' && !canMoveGroup) return true;
    canMove ||= canMoveGroup;
    replicas += groupCount[group];
  }
  if (replicas > 0 && !hasFirstMove(problem)) return true;
  if (demand.kind === 'move') return !canMove || problem.maxMoves < 1 || problem.maxSlots < 1;
  if (replicas > problem.maxMoves || (replicas > 0 && problem.maxSlots === 0)) return true;
  return lacksTotalCapacity(problem, leaving);
}

/**
 * Whether any movable replica has room for its replacement at the start. A transient resource is freed only after
 * a slot, so without such a replica no plan has a first slot.
 */
function hasFirstMove(problem: Problem): boolean {
  const { groups, groupMovable, nodes, use, resources, transient } = problem;
  const held = use.map((amount, at) => (transient[at % resources] ? amount : 0));
  const none = new Uint8Array(nodes);
  for (let group = 0; group < groups; group++)
    if (groupMovable[group] && hasTarget(problem, group, none, held)) return true;
  return false;
}

/** The requests of pinned replicas, [node * resources + resource]. */
function pinnedUse(problem: Problem): Float64Array {
  const { groups, groupNode, groupMovable, groupCount, resources } = problem;
  const use = problem.use.slice();
  for (let group = 0; group < groups; group++) {
    if (!groupMovable[group]) continue;
    for (let k = 0; k < resources; k++)
      use[groupNode[group] * resources + k] -= released(problem, group, k) * groupCount[group];
  }
  return use;
}

/** Whether a replica of the group fits on some remaining node beside the use in `held`. */
function hasTarget(problem: Problem, group: number, leaving: Uint8Array, held: Float64Array): boolean {
  const { nodes, resources, demand, capacity, groupWorkload, groupNode } = problem;
  const row = groupWorkload[group] * resources;
  for (let target = 0; target < nodes; target++) {
    if (leaving[target] || target === groupNode[group] || !mayArrive(problem, group, target)) continue;
    let fits = true;
    for (let k = 0; k < resources && fits; k++) {
      const at = target * resources + k;
      fits = demand[row + k] === 0 || held[at] + demand[row + k] <= capacity[at];
    }
    if (fits) return true;
  }
  return false;
}

/** Compares total requests with total capacity. An overcommitted node counts with what it already hosts. */
function lacksTotalCapacity(problem: Problem, leaving: Uint8Array): boolean {
  const { nodes, groups, resources, requested, use, capacity, open, demand, groupWorkload, groupCount } =
    problem;
  for (let k = 0; k < requested; k++) {
    let available = 0;
    for (let n = 0; n < nodes; n++) {
      const at = n * resources + k;
      if (!leaving[n]) available += open[n] ? Math.max(use[at], capacity[at]) : use[at];
    }
    let wanted = 0;
    for (let group = 0; group < groups; group++) {
      const arriving = demand[groupWorkload[group] * resources + k];
      const staying = released(problem, group, k);
      const isLeaving = leaving[problem.groupNode[group]];
      wanted += groupCount[group] * (isLeaving ? arriving : Math.min(arriving, staying));
    }
    if (wanted > available) return true;
  }
  return false;
}

/**
 * Whether the remaining nodes lack the total capacity for the reserve. If it covers the loss of any node and
 * all its pods, at least the smallest node's capacity must be spare.
 */
export function lacksRoomForReserve(problem: Problem, emptied: readonly number[]): boolean {
  const { reserve, resources, demand, use, groupWorkload, groupCount } = problem;
  if (!reserve) return false;
  const remaining = [...problem.nodeNames.keys()].filter((node) => !emptied.includes(node));
  const mustReschedule =
    reserve.shortNodes.size === 0 && !reserve.rescheduled.includes(0) && !reserve.losable.includes(0);
  const grown = reserve.growth.filter((w) => !reserve.shortGrowth.allowance.has(w));
  return problem.resourceNames.slice(0, problem.requested).some((_, k) => {
    const capacities = remaining.map((n) =>
      Math.max(reserve.capacity[n * resources + k], use[n * resources + k]),
    );
    const needed = groupWorkload.reduce(
      (sum, w, group) =>
        sum + groupCount[group] * Math.min(demand[w * resources + k], released(problem, group, k)),
      0,
    );
    const requests = (workloads: readonly number[]) => workloads.map((w) => demand[w * resources + k]);
    const growth = requests(grown).reduce((a, b) => a + b, 0);
    const surge = requests(reserve.rollouts).reduce((a, b) => Math.max(a, b), 0);
    const lost = mustReschedule && needed > 0 ? Math.min(...capacities) : 0;
    return capacities.reduce((a, b) => a + b, 0) < needed + Math.max(growth, surge, lost);
  });
}
