/**
 * Finds the latency limits that a valid plan exceeds while it runs. Old and new pods serve side by side, and a run
 * splits a slot into batches, so either end of a call may move first.
 */

import type { CheckContext } from '../check/context.ts';
import { callerLatency } from '../check/latency-excess.ts';
import type { LimitedCall } from '../check/limited-calls.ts';
import { Places, pathLatency } from '../check/path-latency.ts';
import { firstAndMore, planWarning } from '../plan/plan-causes.ts';
import type { Warning } from '../plan.ts';
import { byName } from '../snapshot/placement.ts';
import { counted } from '../values/counted.ts';

type Run = Pick<CheckContext, 'indexed' | 'replay'>;

export function slowMoveWarnings(run: Run): Warning[] {
  const exceeded = exceededDuringMoves(run);
  if (exceeded.length === 0) return [];
  const message = `The moves exceed ${counted(exceeded.length, 'latency limits')} while they run: ${firstAndMore(exceeded)}. If the run stops halfway, these calls stay slow.`;
  return [planWarning('slow-during-moves', exceeded[0], message)];
}

/** The names of the calls and paths. One that misses its limit today counts only if it gets slower. */
export function exceededDuringMoves({ indexed, replay }: Run): string[] {
  const paths = pathLatency({ indexed, replay, options: { latencyIn: 'copies' } });
  return [...new Set([...slowCalls({ indexed, replay }), ...paths].map(({ subject }) => subject))].sort(
    byName,
  );
}

function slowCalls({ indexed, replay }: Run): Set<LimitedCall> {
  const { calls, callsOf, network } = indexed;
  const places = new Places(indexed);
  const longest = (call: LimitedCall, callers: ReadonlySet<number>, callees: ReadonlySet<number>): number =>
    callers
      .values()
      .reduce((most, caller) => Math.max(most, callerLatency(network, call, caller, callees)), 0);
  const allowed = new Map<LimitedCall, number>();
  const slow = new Set<LimitedCall>();
  for (const { carried } of calls.length > 0 ? replay : []) {
    const crossing = carried.filter(({ from, to }) => network.of[from] !== network.of[to]);
    const touched = new Set(
      crossing.flatMap(({ workload }) => callsOf[workload].map((index) => calls[index])),
    );
    const before = Array.from(touched, (call) => ({
      call,
      from: places.of(call.from),
      to: places.of(call.to),
    }));
    places.arrive(carried);
    places.leave(carried);
    for (const { call, from, to } of before) {
      const limit = allowed.get(call) ?? Math.max(call.limit, longest(call, from, to));
      allowed.set(call, limit);
      const callers = from.union(places.of(call.from));
      if ([to, places.of(call.to)].some((callees) => longest(call, callers, callees) > limit)) slow.add(call);
    }
  }
  return slow;
}
