/** The scenarios of `holdLocations`. They follow the placement, since each rollout stays in its workload's areas. */

import type { Reserve } from '../../model/problem/reserve-form.ts';
import type { Problem } from '../../model/problem.ts';
import { memoized, perObject } from '../../model/values/memoized.ts';
import { sum } from '../core/sum.ts';
import {
  bySize,
  narrowed,
  type Pod,
  perReserve,
  podsOf,
  type ReservedProblem,
  type Scenario,
} from './scenarios.ts';

/** Rollouts split a location's room among its nodes. So the search keeps room for a pod per node, up to this many. */
const MOST_SHARES = 3;

/** A reserve for node loss keeps about one node free anyway. The search divides that room among the locations. */
export function sharesOfRoom(problem: Problem): number {
  const { reserve } = problem;
  return reserve?.local?.length && reserve.losable.includes(1) ? sharesUnder(reserve, problem) : 1;
}

const sharesUnder = perObject((reserve: Reserve, problem: Problem): number => {
  const { resources, locations, groupNode } = problem;
  const shares = Array.from(typicalLocalRoom(problem) ?? [], (amount, k) => {
    const largest = groupNode.reduce(
      (most, node) => Math.max(most, reserve.capacity[node * resources + k]),
      1,
    );
    return Math.ceil(largest / (locations * amount));
  });
  return Math.min(MOST_SHARES, ...shares);
});

const locationsByArea = perObject((areaOf: Int32Array, location: Problem['location']) => {
  const nodes = Map.groupBy(areaOf.keys(), (n) => areaOf[n]);
  return new Map(Array.from(nodes, ([area, some]) => [area, [...new Set(some.map((n) => location[n]))]]));
});

/** The locations that a hold of the workload includes if it has a replica on the node. */
function heldWith({ reserve, location }: ReservedProblem, workload: number, node: number): readonly number[] {
  const areaOf = reserve.areas?.get(workload);
  if (!areaOf) return [location[node]];
  return locationsByArea(areaOf, location).get(areaOf[node]) ?? [];
}

/** The new pods of a workload for which its locations have capacity before the plan. */
const roomToday = perReserve((problem): ((workload: number) => number) => {
  const { reserve, groupStart, groupNode, location, use, demand, resources } = problem;
  const existing = Map.groupBy(new Set([...groupNode, ...reserve.idle]), (node) => location[node]);
  return memoized((w: number): number => {
    const own = new Set(
      [...groupNode.subarray(groupStart[w], groupStart[w + 1])].flatMap((node) => heldWith(problem, w, node)),
    );
    const fitting = (node: number): number =>
      demand.subarray(w * resources, (w + 1) * resources).reduce((most, amount, k) => {
        const free = Math.max(0, reserve.capacity[node * resources + k] - use[node * resources + k]);
        return amount > 0 ? Math.min(most, Math.floor(free / amount)) : most;
      }, reserve.allowedTemplate[w][node] * MOST_SHARES);
    return sum([...own].flatMap((one) => existing.get(one) ?? []).map(fitting));
  });
});

/**
 * The largest pods first. A rollout is left out if room for an earlier one is room for it too.
 * @param isLenient asks only for what the rule demands, as a bound must
 */
export function localRollouts(
  problem: ReservedProblem,
  residents: readonly (readonly Pod[])[],
  isLenient: boolean,
): Scenario[] {
  const { reserve, location, resources } = problem;
  const demand = reserve.demand ?? problem.demand;
  if (!reserve.local?.length) return [];
  const { templates } = podsOf(problem);
  const placed = templates.map((): number[] => []);
  for (const [node, pods] of residents.entries())
    for (const { workload } of pods)
      if (!placed[workload].includes(location[node]))
        placed[workload].push(...heldWith(problem, workload, node));
  const inUse = Map.groupBy(
    residents.keys().filter((node) => residents[node].length > 0),
    (node) => location[node],
  );
  const most = isLenient ? 1 : sharesOfRoom(problem);
  const sharesOf = (w: number): number =>
    most > 1 && reserve.filters[w].length === 0
      ? Math.min(most, roomToday(problem)(w), sum(placed[w].map((one) => inUse.get(one)?.length ?? 0)))
      : 1;
  const listed: { pod: Pod; pods: number }[] = [];
  const covers = (larger: Pod, { workload, allowed }: Pod): boolean => {
    if (larger.allowed !== allowed || !placed[larger.workload].every((one) => placed[workload].includes(one)))
      return false;
    for (let k = 0; k < resources; k++)
      if (demand[larger.workload * resources + k] < demand[workload * resources + k]) return false;
    return true;
  };
  const ruled: typeof listed = [];
  for (const { workload, pods: least, growing } of reserve.local.toSorted((a, b) =>
    bySize(templates[b.workload], templates[a.workload]),
  )) {
    const [pod, pods] = [templates[workload], Math.max(least, sharesOf(workload))];
    if (growing.some((one) => placed[workload].includes(one))) continue;
    if (reserve.filters[workload].length > 0) ruled.push({ pod, pods });
    else if (!listed.some((other) => other.pods >= pods && covers(other.pod, pod)))
      listed.push({ pod, pods });
  }
  const rows = new Map<Uint8Array, Map<string, Pick<Pod, 'allowed' | 'reach'>>>();
  const confined = (pod: Pod): Pod => {
    const [own, known] = [placed[pod.workload].sort((a, b) => a - b), rows.get(pod.allowed) ?? new Map()];
    if (!known.has(`${own}`))
      rows.set(
        pod.allowed,
        known.set(
          `${own}`,
          narrowed(pod.allowed, (node) => own.includes(location[node])),
        ),
      );
    return { ...pod, ...known.get(`${own}`) };
  };
  return [...listed, ...ruled].map(({ pod, pods }) => ({
    lost: -1,
    pods: new Array<Pod>(pods).fill(confined(pod)),
  }));
}

/** The room that a location is likely to need, by resource. The largest rollouts of all are each in only one location. */
export function typicalLocalRoom({
  reserve,
  demand,
  resources,
  requested,
  locations,
}: Problem): Float64Array | undefined {
  const { local = [] } = reserve ?? {};
  const fixed = local.filter(({ growing }) => growing.length === 0);
  if (fixed.length === 0) return undefined;
  return Float64Array.from({ length: resources }, (_, k) => {
    const amounts = fixed.map(({ workload, pods }) => pods * demand[workload * resources + k]);
    return k < requested ? (amounts.sort((a, b) => b - a)[locations >> 1] ?? 0) : 0;
  });
}
