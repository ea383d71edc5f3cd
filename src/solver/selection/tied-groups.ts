import type { Problem } from '../../model/problem.ts';
import { LatencyLimits } from '../state/latency-limits.ts';
import { componentsOf } from './components.ts';

/** Locations merged into regions, and the sets of workloads that latency limits keep within one region. */
export interface TiedGroups {
  /** The first location of each location's region, [location]. */
  readonly regionOf: readonly number[];
  readonly groups: readonly (readonly number[])[];
}

/** This many of the distinct latency limits are tried as the size of a region. */
const MOST_LIMITS = 8;

/**
 * The ways to merge locations into regions that tie any workloads. A region is a connected set of locations within some
 * latency. A larger latency gives fewer regions, but more calls that cannot span two of them.
 */
export function tiedGroupsOf(problem: Problem): TiedGroups[] {
  const limits = new LatencyLimits(problem);
  const distinct = [...new Set(problem.callLimit)].sort((a, b) => b - a);
  const step = Math.ceil(distinct.length / MOST_LIMITS);
  const partitions = distinct
    .filter((_, i) => i % step === 0)
    .map((latency) => regionsWithin(problem, latency));
  return [...new Map(partitions.map((regionOf) => [regionOf.join(), regionOf])).values()]
    .filter((regionOf) => new Set(regionOf).size > 1)
    .map((regionOf) => ({ regionOf, groups: groupsWithin(problem, limits, regionOf) }))
    .filter(({ groups }) => groups.length > 0);
}

function pairsOf({ locations }: Problem): (readonly [number, number])[] {
  return Array.from({ length: locations ** 2 }, (_, at) => [Math.floor(at / locations), at % locations]);
}

function regionsWithin(problem: Problem, latency: number): number[] {
  const { locations, delay } = problem;
  const close = pairsOf(problem).filter(([g, h]) => delay(g, h) >= 0 && delay(g, h) <= latency);
  return componentsOf(locations, close);
}

function groupsWithin(problem: Problem, limits: LatencyLimits, regionOf: readonly number[]): number[][] {
  const { callFrom, callTo, callNearest } = problem;
  const apart = pairsOf(problem).filter(([g, h]) => regionOf[g] !== regionOf[h]);
  const maySpan = (call: number): boolean =>
    callNearest[call] === 1 ||
    limits
      .startsOf(callFrom[call])
      .some(([caller]) =>
        limits
          .startsOf(callTo[call])
          .some(([callee]) => apart.some(([g, h]) => limits.allows(call, caller, callee, g, h))),
      );
  const ties = [...callFrom.keys()]
    .filter((call) => callFrom[call] !== callTo[call] && !maySpan(call))
    .map((call) => [callFrom[call], callTo[call]] as const);
  const groupOf = componentsOf(problem.workloads, ties);
  const groups = [...Map.groupBy(groupOf.keys(), (w) => groupOf[w]).values()];
  return groups.filter((group) => group.length > 1);
}
