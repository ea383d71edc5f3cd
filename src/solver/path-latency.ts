/**
 * The rule path-latency for the solvers. A chain picks one location with a replica for each workload of a path. It is
 * old if all its locations had such a replica at the start, and new otherwise. Old chains are always allowed. A new
 * one must have a known latency within the limit, or within that of the longest known old chain.
 */
import type { PathLimit, Problem } from '../model/problem.ts';

export interface PathRule {
  readonly workloads: readonly number[];
  /** The start locations of each workload of the path. */
  readonly starts: readonly ReadonlySet<number>[];
  /** The most microseconds that a new chain may take. */
  readonly allowed: number;
}

export function pathRules(problem: Problem): PathRule[] {
  return problem.paths.map(({ workloads, limit }) => {
    const starts = workloads.map((workload) => startsOf(problem, workload));
    return { workloads, starts, allowed: Math.max(limit, longestKnown(problem, starts)) };
  });
}

/** The microseconds over the stated limit at the start; 0 if it is kept, Infinity if some latency is unknown. */
export function excessAtStart(problem: Problem, { workloads, limit }: PathLimit): number {
  return pathExcess(
    problem,
    limit,
    workloads.map((workload) => startsOf(problem, workload)),
  );
}

/** The same for these locations of each workload of a path. */
export function pathExcess(problem: Problem, limit: number, starts: readonly ReadonlySet<number>[]): number {
  const isUnknown = starts.some(
    (places, step) =>
      step > 0 && [...starts[step - 1]].some((from) => [...places].some((to) => problem.delay(from, to) < 0)),
  );
  return isUnknown ? Number.POSITIVE_INFINITY : Math.max(0, longestKnown(problem, starts) - limit);
}

/** The longest old and new chain that end in a location, in microseconds; Infinity if unknown, −1 if there is none. */
type ChainEnd = readonly [place: number, old: number, fresh: number];

/**
 * Whether all chains are allowed, by dynamic programming along the path.
 * @param places the locations of each workload
 */
export function pathHolds(
  { delay }: Problem,
  { starts, allowed }: PathRule,
  places: readonly Iterable<number>[],
): boolean {
  let ends: ChainEnd[] = [];
  for (const place of places[0]) ends.push(starts[0].has(place) ? [place, 0, -1] : [place, -1, 0]);
  for (let step = 1; step < places.length; step++) {
    const next: ChainEnd[] = [];
    for (const place of places[step]) {
      const [, old, fresh] = extendChains(delay, ends, place);
      const end: ChainEnd = starts[step].has(place) ? [place, old, fresh] : [place, -1, Math.max(old, fresh)];
      if (end[2] > allowed) return false;
      next.push(end);
    }
    ends = next;
  }
  return true;
}

function extendChains(delay: Problem['delay'], ends: readonly ChainEnd[], place: number): ChainEnd {
  let [longestOld, longestNew] = [-1, -1];
  for (const [from, old, fresh] of ends) {
    const known = delay(from, place);
    const latency = known < 0 ? Number.POSITIVE_INFINITY : known;
    if (old >= 0) longestOld = Math.max(longestOld, old + latency);
    if (fresh >= 0) longestNew = Math.max(longestNew, fresh + latency);
  }
  return [place, longestOld, longestNew];
}

/** The latency of the longest old chain whose latencies are all known. */
function longestKnown({ delay }: Problem, starts: readonly ReadonlySet<number>[]): number {
  let ends = new Map(Array.from(starts[0], (place) => [place, 0]));
  for (const places of starts.slice(1)) {
    const next = new Map<number, number>();
    for (const place of places) {
      for (const [from, before] of ends) {
        const latency = delay(from, place);
        if (latency >= 0) next.set(place, Math.max(next.get(place) ?? 0, before + latency));
      }
    }
    ends = next;
  }
  return Math.max(0, ...ends.values());
}

function startsOf({ groupStart, groupNode, location }: Problem, workload: number): Set<number> {
  const nodes = groupNode.subarray(groupStart[workload], groupStart[workload + 1]);
  return new Set(Array.from(nodes, (node) => location[node]));
}
