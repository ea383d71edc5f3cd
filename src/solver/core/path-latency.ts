/**
 * The rule path-latency for the solvers. A chain is a sequence of locations that a request can take along a path. It is
 * old if a request could take it at the start, and new otherwise. Old chains are always allowed. A new one must have a
 * known latency within the limit, or within that of the longest known old chain.
 */
import type { PathLimit, Problem } from '../../model/problem.ts';
import { memoized } from '../../model/values/memoized.ts';
import { delayBetween, destinationsOf } from './routing.ts';

/** The locations of each workload of a path. */
type Steps = readonly (readonly number[])[];

export interface PathRule extends Pick<PathLimit, 'workloads' | 'hops'> {
  /** Whether a request could go to a workload's location at the start. `from` is −1 for the first workload. */
  isOld(step: number, from: number, to: number): boolean;
  /** The most microseconds that a new chain may take. */
  readonly allowed: number;
}

export function pathRules(problem: Problem): PathRule[] {
  return problem.paths.map((path) => {
    const { workloads, hops, limit } = path;
    const starts = workloads.map((workload) => startsOf(problem, workload));
    const reached = starts.map((places, step) => {
      const route = hops[step - 1] ?? 'all';
      const all = new Set(places);
      return route === 'all'
        ? () => all
        : memoized((from: number) => new Set(destinationsOf(problem, route, from, places)));
    });
    return {
      workloads,
      hops,
      isOld: (step, from, to) => reached[step](from).has(to),
      allowed: Math.max(limit, chainsAlong(problem, path, starts).longestKnown),
    };
  });
}

/** The microseconds over the stated limit at the start; 0 if it is kept, Infinity if some latency is unknown. */
export function excessAtStart(problem: Problem, path: PathLimit): number {
  return pathExcess(
    problem,
    path,
    path.workloads.map((workload) => startsOf(problem, workload)),
  );
}

/** The same for these locations of each workload of a path. */
export function pathExcess(problem: Problem, path: PathLimit, steps: Steps): number {
  const { longestKnown, isUnknown } = chainsAlong(problem, path, steps);
  return isUnknown ? Number.POSITIVE_INFINITY : Math.max(0, longestKnown - path.limit);
}

/** The longest old and new chain that end in a location, in microseconds; Infinity if unknown, −1 if there is none. */
type ChainEnd = [place: number, old: number, fresh: number];

/**
 * Whether all chains are allowed, by dynamic programming along the path.
 * @param earlier the locations before a slot, if requests may still go there
 */
export function pathHolds(
  problem: Problem,
  { hops, isOld, allowed }: PathRule,
  steps: Steps,
  earlier?: Steps,
): boolean {
  const first = earlier ? [...new Set([...steps[0], ...earlier[0]])] : steps[0];
  let ends = first.map((place): ChainEnd => (isOld(0, -1, place) ? [place, 0, -1] : [place, -1, 0]));
  for (let step = 1; step < steps.length; step++) {
    const next: ChainEnd[] = [];
    for (const end of ends) {
      const [from] = end;
      const reached = destinationsOf(problem, hops[step - 1], from, steps[step]);
      const former = earlier && destinationsOf(problem, hops[step - 1], from, earlier[step]);
      for (const to of former ? reached.concat(former) : reached)
        if (extend(next, end, to, delayBetween(problem, from, to), isOld(step, from, to)) > allowed)
          return false;
    }
    ends = next;
  }
  return true;
}

/** Extends the chains of one end to a location. @returns the longest new chain that ends there */
function extend(
  next: ChainEnd[],
  [, old, fresh]: ChainEnd,
  to: number,
  latency: number,
  isOld: boolean,
): number {
  const end = next.find(([place]) => place === to) ?? next[next.push([to, -1, -1]) - 1];
  const kind = isOld ? 1 : 2;
  if (old >= 0) end[kind] = Math.max(end[kind], old + latency);
  if (fresh >= 0) end[2] = Math.max(end[2], fresh + latency);
  return end[2];
}

/** The latency of the longest chain whose latencies are all known, and whether there is another. */
function chainsAlong(
  problem: Problem,
  { hops }: PathLimit,
  steps: Steps,
): { longestKnown: number; isUnknown: boolean } {
  let ends = new Map(steps[0].map((place) => [place, 0]));
  let isUnknown = false;
  for (const [hop, route] of hops.entries()) {
    const next = new Map<number, number>();
    for (const [from, before] of ends)
      for (const to of destinationsOf(problem, route, from, steps[hop + 1])) {
        const latency = problem.delay(from, to);
        if (latency < 0) isUnknown = true;
        else next.set(to, Math.max(next.get(to) ?? 0, before + latency));
      }
    ends = next;
  }
  return { longestKnown: Math.max(0, ...ends.values()), isUnknown };
}

/** Whether requests reach every replica of the workload at this step of a path. */
export function isAllReached({ hops }: Pick<PathLimit, 'hops'>, step: number): boolean {
  return step === 0 || hops[step - 1] === 'all';
}

function startsOf({ groupStart, groupNode, location }: Problem, workload: number): number[] {
  const nodes = groupNode.subarray(groupStart[workload], groupStart[workload + 1]);
  return [...new Set(Array.from(nodes, (node) => location[node]))];
}
