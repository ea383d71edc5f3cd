import { memoized } from '../values/memoized.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { callerLatency, latencyViolation } from './latency-excess.ts';
import type { LimitedCall } from './limited-calls.ts';
import { type Placement, startPlacement, walkPlacements } from './placements.ts';

/**
 * Rule latency for calls with a local route: the limit holds between a caller and each replica that it reaches. A call
 * that starts beyond its limit gets no slower, and no more of its callers exceed the limit. Under `copies`, this also
 * holds if all of a slot's callers move before its callees, or after them.
 */
export function localLatency({ indexed, options: { latencyIn }, replay }: CheckContext): Violation[] {
  const { calls, callsOf, network } = indexed;
  if (!calls.some(({ route }) => route)) return [];
  const locationOf = (node: number): number => network.of[node];
  const start = startPlacement(indexed, locationOf);
  const measure = (
    call: LimitedCall,
    callers: Placement,
    callees: Placement,
  ): { worst: number; late: number } => {
    const places = new Set(callees(call.to).keys());
    const each = Array.from(callers(call.from), ([g, count]) => ({
      count,
      latency: callerLatency(network, call, g, places),
    }));
    return {
      worst: each.reduce((worst, { latency }) => Math.max(worst, latency), 0),
      late: each.reduce((sum, { count, latency }) => (latency > call.limit ? sum + count : sum), 0),
    };
  };
  const atStart = memoized((call: LimitedCall) => measure(call, start, start));
  const excessOf = (call: LimitedCall, callers: Placement, callees: Placement): number => {
    const { worst, late } = measure(call, callers, callees);
    const allowed = late > atStart(call).late ? call.limit : Math.max(call.limit, atStart(call).worst);
    return worst > allowed ? worst - allowed : 0;
  };
  const violations: Violation[] = [];
  for (const { slot, moved, before, after } of walkPlacements(start, replay, locationOf)) {
    if (latencyIn === 'end' && slot < replay.length) continue;
    const affected =
      latencyIn === 'end' ? calls : new Set(moved.flatMap((w) => callsOf[w].map((call) => calls[call])));
    for (const call of affected) {
      if (!call.route) continue;
      const between =
        latencyIn === 'copies' ? [excessOf(call, before, after), excessOf(call, after, before)] : [];
      const excess = Math.max(excessOf(call, after, after), ...between);
      if (excess > 0) violations.push(latencyViolation(slot, call.subject, excess));
    }
  }
  return violations;
}
