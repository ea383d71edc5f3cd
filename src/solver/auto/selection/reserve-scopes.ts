import { mayArrive, released } from '../../../model/problem.ts';
import { largestSurge, type ReservedProblem } from '../../reserve/scenarios.ts';
import { endLimits } from '../../side-rules/end-limits.ts';
import type { Fleet } from './fleet.ts';
import type { Inequality } from './inequality.ts';

/** Sets of nodes that get cuts. Leaving some out only weakens the bound. */
const MOST_SCOPES = 16;

/** Nodes that some pods are restricted to, such as a tainted pool or all untainted nodes. */
interface Scope {
  /** 1 for its nodes. */
  readonly allowed: Uint8Array;
  /** The movable groups that are on these nodes in every plan, and whose new pods need one too. */
  readonly groups: readonly number[];
  /** Its nodes that stay or may stay without being in a column. */
  readonly unmodelled: readonly number[];
  /** Whether the loss of each of its nodes must be survived. */
  readonly isLosable: boolean;
}

/**
 * The reserve's cuts for each set of nodes that pods are restricted to. Free capacity elsewhere is of no use to
 * them, and a workload with one replica per node needs one node more than it has replicas.
 *
 * @param capacity for movable replicas as kube-scheduler sees it, [node * resources + resource]
 */
export function scopeCuts(fleet: Fleet, problem: ReservedProblem, capacity: Float64Array): Inequality[] {
  const { reserve } = problem;
  const exempt = new Set([...reserve.exempt.values()].flatMap((workloads) => [...workloads]));
  const isCovered = (w: number): boolean => reserve.rescheduled[w] === 1 && !exempt.has(w);
  const alone = onePerNode(problem);
  return scopesOf(fleet, problem).flatMap((scope) => {
    const workloads = new Set(scope.groups.map((group) => problem.groupWorkload[group]));
    const rollouts = reserve.rollouts.filter(
      (w) => workloads.has(w) && reserve.allowedTemplate[w] === scope.allowed,
    );
    const covered = scope.isLosable
      ? scope.groups.filter((group) => isCovered(problem.groupWorkload[group]))
      : [];
    const cuts = problem.resourceNames.slice(0, problem.requested).flatMap((_, k) => {
      const amountOf = (node: number): number => capacity[node * problem.resources + k];
      const cut = covering(fleet, scope, amountOf);
      const surge = largestSurge(problem, rollouts, k);
      const lost = leastLoss(fleet, scope, cut.nodes);
      return [
        { ...cut, least: cut.least + requestsOf(problem, scope.groups, k) + surge },
        ...(covered.length > 0
          ? [{ ...cut, least: cut.least + requestsOf(problem, covered, k) + lost }]
          : []),
      ].filter(({ nodes, least }) => Number.isFinite(least) && nodes.every(Number.isFinite));
    });
    let most = 0;
    for (const [w, groups] of Map.groupBy(scope.groups, (group) => problem.groupWorkload[group]))
      if (alone.has(w) && (rollouts.includes(w) || (scope.isLosable && isCovered(w))))
        most = Math.max(most, groups.length + 1);
    const counting = covering(fleet, scope, () => 1);
    return [...cuts, { ...counting, least: counting.least + most, isCapacity: false }];
  });
}

function scopesOf({ columnOf }: Fleet, problem: ReservedProblem): Scope[] {
  const { reserve, groupNode, groupMovable, arrivalClass } = problem;
  const movable = [...groupNode.keys()].filter((group) => groupMovable[group]);
  const byRow = [...Map.groupBy(movable, (group) => reserve.allowed[group])]
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, MOST_SCOPES);
  return byRow.map(([allowed]) => {
    const known = new Map<number, boolean>();
    const arrivesInside = (group: number): boolean => {
      const is =
        known.get(arrivalClass[group]) ??
        allowed.every((inside, n) => inside || !mayArrive(problem, group, n));
      known.set(arrivalClass[group], is);
      return is;
    };
    const nodes = [...allowed.keys()].filter((node) => allowed[node]);
    return {
      allowed,
      groups: byRow
        .filter(([row]) => row.every((is, node) => is <= allowed[node]))
        .flatMap(([, groups]) => groups.filter((group) => allowed[groupNode[group]] && arrivesInside(group))),
      unmodelled: nodes.filter(
        (node) => columnOf[node] < 0 && (problem.kept[node] || reserve.idle.includes(node)),
      ),
      isLosable: nodes.every((node) => reserve.losable[node] || columnOf[node] < 0),
    };
  });
}

/** Σ over the scope's nodes in use of an amount ≥ 0, with the nodes outside the columns moved to the right side. */
function covering(
  { columns }: Fleet,
  { allowed, unmodelled }: Scope,
  amountOf: (node: number) => number,
): Inequality {
  const nodes = Float64Array.from(columns, (column) =>
    column.nodes.reduce((most, node) => (allowed[node] ? Math.max(most, amountOf(node)) : most), 0),
  );
  const least = unmodelled.reduce((sum, node) => sum - amountOf(node), 0);
  return { nodes, moves: 0, slots: 0, least, isCapacity: true };
}

/** The capacity that the loss of some node in use takes at least: that of the smallest, or of the largest pinned one. */
function leastLoss({ columns, problem }: Fleet, { allowed }: Scope, capacity: Float64Array): number {
  let [smallest, pinned] = [Number.POSITIVE_INFINITY, 0];
  for (const [c, { nodes, least }] of columns.entries()) {
    if (!nodes.some((node) => allowed[node])) continue;
    smallest = Math.min(smallest, capacity[c]);
    if (least > 0 && problem.price[nodes[0]] > 0) pinned = Math.max(pinned, capacity[c]);
  }
  return Math.max(smallest, pinned);
}

function requestsOf(problem: ReservedProblem, groups: readonly number[], k: number): number {
  const { demand, resources, groupWorkload, groupCount } = problem;
  return groups.reduce(
    (sum, g) =>
      sum + groupCount[g] * Math.min(demand[groupWorkload[g] * resources + k], released(problem, g, k)),
    0,
  );
}

/** Workloads that end with at most one replica per node, and whose new pods refuse a node that has one. */
function onePerNode(problem: ReservedProblem): Set<number> {
  const { filters, tallies } = problem.reserve;
  const limits = endLimits(problem);
  const repels = (w: number): boolean =>
    filters[w].some(
      (filter) =>
        filter.kind === 'anti-affinity' &&
        tallies[filter.tally].counted.includes(w) &&
        !tallies[filter.tally].domainOf.includes(-1),
    );
  return new Set(
    [...filters.keys()].filter(
      (w) => (problem.replicas[w] === 1 || limits[w].some(({ most }) => most === 1)) && repels(w),
    ),
  );
}
