import { type Communication, costOfCall, formatCommunication } from '../../model/network/communication.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { placedBy } from '../communication.ts';
import { EMPTY_SCHEDULE } from '../schedule.ts';

/** Communication cost before and after a schedule; undefined where nothing is known to flow, or no latency is known. */
export function communicationOf(problem: Problem, schedule: Schedule): Communication | undefined {
  if (problem.traffic.length === 0 || problem.longestRoundTrip === 0) return undefined;
  return formatCommunication(costAfter(problem, EMPTY_SCHEDULE), costAfter(problem, schedule));
}

/** In 10⁻⁶ bytes. */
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
