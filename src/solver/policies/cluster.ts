import type { Problem } from '../../model/problem.ts';
import type { Distances, Neighbour } from './links.ts';

/**
 * What policies ask of a cluster, as the utility functions of the iDynamics paper (VII-B) answer it. All are pure. Nodes and
 * workloads are indices, sorted by name; `problem.nodeNames` and `problem.workloadNames` have the names. What changes while a
 * policy works (who is where, what is free) is asked of the `Placement`.
 */

/** Neighbours of every workload in both directions, sorted, callees after callers, [workload]. */
export function neighboursOf({ workloads, traffic }: Pick<Problem, 'workloads' | 'traffic'>): Neighbour[][] {
  const neighbours: Neighbour[][] = Array.from({ length: workloads }, () => []);
  for (const { from, to, stress } of traffic) {
    if (from === to) continue;
    neighbours[from].push({ workload: to, stress, isCalled: true });
    neighbours[to].push({ workload: from, stress, isCalled: false });
  }
  for (const list of neighbours)
    list.sort((a, b) => a.workload - b.workload || Number(a.isCalled) - Number(b.isCalled));
  return neighbours;
}

/** Bytes per second that a workload exchanges with all others, [workload]. */
export function trafficOf(problem: Problem): Float64Array {
  const sums = new Float64Array(problem.workloads);
  for (const { from, to, stress } of problem.traffic) {
    if (from === to) continue;
    sums[from] += stress;
    sums[to] += stress;
  }
  return sums;
}

/** Workloads with replicas that may move, those with most traffic first. */
export function hottestFirst(problem: Problem): number[] {
  const traffic = trafficOf(problem);
  const movable = new Set(
    Array.from(problem.groupWorkload).filter((_, group) => problem.groupMovable[group] === 1),
  );
  return [...movable].sort((a, b) => traffic[b] - traffic[a] || a - b);
}

/**
 * Microseconds that a caller in one location waits for a callee in another, there and back. What is not known counts as the longest
 * that is; where nothing is known, all ways between locations are alike.
 */
export function delaysOf({ location, locations, roundTrip, longestRoundTrip }: Problem): Distances {
  return {
    placeOf: location,
    places: locations,
    between: (caller, callee) => {
      const delay = roundTrip(caller, callee);
      return delay < 0 ? longestRoundTrip || 1 : delay;
    },
  };
}

/** 1 between any two nodes, 0 within one. */
export function apart({ nodes }: Problem): Distances {
  return {
    placeOf: Int32Array.from({ length: nodes }, (_, node) => node),
    places: nodes,
    between: (caller, callee) => (caller === callee ? 0 : 1),
  };
}

/**
 * Seconds that a megabit takes between two nodes, the mean of both ways, as traffic is that. Where no bandwidth is given, all ways between
 * nodes are alike.
 */
export function transferTimesOf({ nodes, speed }: Problem): Distances {
  const time = (from: number, to: number) => 1 / Math.max(speed(from, to), LEAST_SPEED);
  return {
    placeOf: Int32Array.from({ length: nodes }, (_, node) => node),
    places: nodes,
    between: (caller, callee) => (caller === callee ? 0 : (time(caller, callee) + time(callee, caller)) / 2),
  };
}

/** A link that carries nothing is a bad one, and not endlessly bad. */
const LEAST_SPEED = 0.001;

/** The share of all replicas that may move for which there are moves, of one at least: 1 where `maxMoves` stops nobody. */
export function shareToMove({ groupCount, groupMovable, maxMoves }: Problem): number {
  const all = groupCount.reduce((sum, count, group) => sum + (groupMovable[group] ? count : 0), 0);
  return all > maxMoves ? Math.max(1, maxMoves) / all : 1;
}

export type { Neighbour };
