/** The figures of a plan about calls: the latency limits that they keep, and their communication cost. */

import { type Communication, costOfCall, formatCommunication } from '../../model/network/communication.ts';
import type { Plan } from '../../model/plan.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { placedBy } from '../communication.ts';
import { EMPTY_SCHEDULE } from '../schedule.ts';

/** The number of calls with a latency limit, and how many of them keep it before and after the schedule. */
export function callsKept(problem: Problem, schedule: Schedule): Plan['calls'] {
  const kept = (after: Schedule) => plainExcesses(problem, after).filter((excess) => excess === 0).length;
  return { limited: problem.callFrom.length, keptBefore: kept(EMPTY_SCHEDULE), keptAfter: kept(schedule) };
}

/**
 * By how much each call exceeds its stated limit after a schedule, including any excess inherited from the start.
 * @returns microseconds; 0 if the limit is kept, Infinity if the latency is unknown, [call]
 */
export function plainExcesses(problem: Problem, schedule: Schedule): number[] {
  const placed = problem.callLimit.length > 0 ? placedBy(problem, schedule) : [];
  return Array.from(problem.callLimit, (_, call) => plainExcess(problem, call, placed));
}

/** The same for one call. @param placed replicas per location, [workload] */
export function plainExcess(
  problem: Problem,
  call: number,
  placed: readonly ReadonlyMap<number, number>[],
): number {
  // `nearest` needs the closest callee within the limit, and `all` the farthest.
  const isNearest = problem.callNearest[call] === 1;
  let worst = 0;
  for (const g of placed[problem.callFrom[call]].keys()) {
    let reached = isNearest ? Number.POSITIVE_INFINITY : 0;
    for (const h of placed[problem.callTo[call]].keys())
      reached = (isNearest ? Math.min : Math.max)(reached, delayOf(problem, g, h));
    worst = Math.max(worst, reached - problem.callLimit[call]);
  }
  return worst;
}

function delayOf(problem: Problem, g: number, h: number): number {
  const delay = problem.delay(g, h);
  return delay < 0 ? Number.POSITIVE_INFINITY : delay;
}

/** The communication cost before and after a schedule; undefined without data on traffic or latency. */
export function communicationOf(problem: Problem, schedule: Schedule): Communication | undefined {
  if (problem.traffic.length === 0 || problem.longestRoundTrip === 0) return undefined;
  return formatCommunication(costAfter(problem, EMPTY_SCHEDULE), costAfter(problem, schedule));
}

/** Σ bytes per second × round-trip time, in 10⁻⁶ bytes. */
function costAfter(problem: Problem, schedule: Schedule): bigint {
  const placed = placedBy(problem, schedule);
  const { replicas, roundTrip, longestRoundTrip } = problem;
  let cost = 0n;
  for (const { from, to, stress } of problem.traffic) {
    let sum = 0n;
    for (const [h, callees] of placed[to]) {
      let each = 0;
      for (const [g, callers] of placed[from]) {
        const time = roundTrip(g, h);
        each += callers * (time < 0 ? longestRoundTrip : time);
      }
      sum += BigInt(each) * BigInt(callees);
    }
    cost += costOfCall(BigInt(stress), BigInt(replicas[from]) * BigInt(replicas[to]), sum);
  }
  return cost;
}
