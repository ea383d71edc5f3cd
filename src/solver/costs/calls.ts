/** The figures of a plan about calls: the latency limits that they keep, and their communication cost. */

import { type Communication, formatCommunication } from '../../model/network/communication.ts';
import type { Plan } from '../../model/plan.ts';
import type { MissedLimit } from '../../model/problem/objective-terms.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { bytesInFlight, placedCalls } from '../bill/call-costs.ts';
import { placedBy } from '../bill/communication.ts';
import { type Counts, delayBetween, latenessOf } from '../core/routing.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';

/** The number of calls with a latency limit, and how many of them keep it before and after the schedule. */
export function callsKept(problem: Problem, schedule: Schedule): Plan['calls'] {
  const limits = statedLimits(problem);
  const kept = (after: Schedule): number => {
    const placed = limits.length > 0 ? placedBy(problem, after) : [];
    return limits.filter(({ excess }) => excess(placed) === 0).length;
  };
  return { limited: limits.length, keptBefore: kept(EMPTY_SCHEDULE), keptAfter: kept(schedule) };
}

export interface StatedLimit extends Pick<MissedLimit, 'limit' | 'hops'> {
  readonly from: number;
  readonly to: number;
  /** As in `plainExcesses`. @param placed replicas per location, [workload] */
  excess(placed: readonly Counts[]): number;
}

/** The calls that state a latency limit, sorted by caller, then callee. */
export function statedLimits(problem: Problem): StatedLimit[] {
  const { callFrom, callTo, callUnstated, routing } = problem;
  const plain = [...callFrom.keys()]
    .filter((call) => !callUnstated?.[call])
    .map(
      (call): StatedLimit => ({
        from: callFrom[call],
        to: callTo[call],
        limit: problem.callLimit[call],
        hops: [problem.callNearest[call] ? 'nearest' : 'all'],
        excess: (placed) => plainExcess(problem, call, placed),
      }),
    );
  const local = (routing?.limits ?? [])
    .filter(({ isStated }) => isStated)
    .map(
      (call): StatedLimit => ({
        ...call,
        hops: ['nearest'],
        excess: (placed) =>
          Math.max(0, latenessOf(problem, call, placed[call.from], placed[call.to]).worst - call.limit),
      }),
    );
  return [...plain, ...local].sort((a, b) => a.from - b.from || a.to - b.to);
}

/**
 * By how much each call exceeds its stated limit after a schedule, including any excess inherited from the start.
 * @returns microseconds; 0 if the limit is kept, Infinity if the latency is unknown, [call]
 */
export function plainExcesses(problem: Problem, schedule: Schedule): number[] {
  const placed = placedBy(problem, schedule);
  return statedLimits(problem).map(({ excess }) => excess(placed));
}

function plainExcess(problem: Problem, call: number, placed: readonly Counts[]): number {
  // `nearest` needs the closest callee within the limit, and `all` the farthest.
  const isNearest = problem.callNearest[call] === 1;
  let worst = 0;
  for (const g of placed[problem.callFrom[call]].keys()) {
    let reached = isNearest ? Number.POSITIVE_INFINITY : 0;
    for (const h of placed[problem.callTo[call]].keys())
      reached = (isNearest ? Math.min : Math.max)(reached, delayBetween(problem, g, h));
    worst = Math.max(worst, reached - problem.callLimit[call]);
  }
  return worst;
}

/** The communication cost before and after a schedule; undefined without data on traffic or latency. */
export function communicationOf(problem: Problem, schedule: Schedule): Communication | undefined {
  if (problem.traffic.length === 0 || problem.longestRoundTrip === 0) return undefined;
  return formatCommunication(costAfter(problem, EMPTY_SCHEDULE), costAfter(problem, schedule));
}

/** Σ bytes per second × round-trip time, in 10⁻⁶ bytes. */
export function costAfter(problem: Problem, schedule: Schedule): bigint {
  return placedCalls(problem, placedBy(problem, schedule)).reduce(
    (sum, call) => sum + bytesInFlight(problem, call),
    0n,
  );
}
