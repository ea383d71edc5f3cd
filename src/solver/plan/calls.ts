/** The figures of a plan about calls: the latency limits that they keep, and their communication cost. */

import { type Communication, costOfCall, formatCommunication } from '../../model/network/communication.ts';
import type { Plan } from '../../model/plan.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { placedBy } from '../communication.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../schedule.ts';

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
  const places = locationsOf(problem, schedule);
  return Array.from(problem.callLimit, (limit, call) => {
    const callees = places[problem.callTo[call]];
    // `nearest` needs the closest callee within the limit, and `all` the farthest.
    const choose = problem.callNearest[call] ? Math.min : Math.max;
    let worst = 0;
    for (const g of places[problem.callFrom[call]]) {
      const reached = callees.map((h) => delayOf(problem, g, h)).reduce((a, b) => choose(a, b));
      worst = Math.max(worst, reached - limit);
    }
    return worst;
  });
}

function delayOf(problem: Problem, g: number, h: number): number {
  const delay = problem.delay(g, h);
  return delay < 0 ? Number.POSITIVE_INFINITY : delay;
}

/** Locations with at least one replica in the end, [workload]. */
function locationsOf(problem: Problem, schedule: Schedule): number[][] {
  const { groupCount, groupNode, groupWorkload, location } = problem;
  const left = groupCount.slice();
  const places = Array.from({ length: problem.workloads }, () => new Set<number>());
  for (const [group, target, , count] of rowsOf(schedule)) {
    left[group] -= count;
    places[groupWorkload[group]].add(location[target]);
  }
  for (let group = 0; group < problem.groups; group++) {
    if (left[group] > 0) places[groupWorkload[group]].add(location[groupNode[group]]);
  }
  return places.map((set) => [...set]);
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
