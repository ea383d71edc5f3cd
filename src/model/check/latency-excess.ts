import type { Violation } from '../violation.ts';
import type { CopyClass } from './copies.ts';
import type { LimitedCall } from './limited-calls.ts';
import type { Network } from './network.ts';
import { endpointsFor } from './routing.ts';

/** The microseconds by which a call exceeds its limit: 0 if it does not, and Infinity if its latency is unknown. */

/**
 * Reach `all`: the excess of the worst pair of caller and callee. A pair's limit is at least its initial latency.
 * The formulas are in `docs/reference/network-rules.md`.
 */
export function allExcess(
  { delay }: Network,
  { limit }: LimitedCall,
  callers: readonly CopyClass[],
  callees: readonly CopyClass[],
): number {
  let worst = 0;
  for (const caller of callers) {
    for (const callee of callees) {
      // A pair in its initial locations is no worse than it was.
      if (caller.start === caller.now && callee.start === callee.now) continue;
      const allowed = raised(limit, delay(caller.start, callee.start));
      worst = Math.max(worst, delay(caller.now, callee.now) - allowed);
      if (worst === Number.POSITIVE_INFINITY) return worst;
    }
  }
  return worst;
}

/** Reach `nearest`: the excess of the worst caller. Its limit is at least its lowest known initial latency. */
export function nearestExcess(
  { least }: Network,
  { limit, calleeStarts }: LimitedCall,
  callers: readonly CopyClass[],
  callees: readonly CopyClass[],
): number {
  const places = new Set(callees.map(({ now }) => now));
  let worst = 0;
  for (const { start, now } of callers) {
    const before = least(start, calleeStarts);
    const unknownAsBefore =
      before === Number.POSITIVE_INFINITY && now === start && !calleeStarts.isDisjointFrom(places);
    if (!unknownAsBefore) worst = Math.max(worst, least(now, places) - raised(limit, before));
  }
  return worst;
}

/**
 * The excess over the stated limit, with no allowance for initial latency. It decides which calls count as
 * inherited or kept.
 */
export function plainExcess(
  network: Network,
  call: LimitedCall,
  callers: ReadonlySet<number>,
  callees: ReadonlySet<number>,
): number {
  if (call.isUnstated) return 0;
  let worst = 0;
  for (const caller of callers) {
    worst = Math.max(worst, callerLatency(network, call, caller, callees) - call.limit);
    if (worst === Number.POSITIVE_INFINITY) break;
  }
  return worst;
}

/** The longest latency of one caller's connections. Caller and callees are given by location. */
export function callerLatency(
  { delay, least, zones = [] }: Network,
  { nearest, route }: Pick<LimitedCall, 'nearest' | 'route'>,
  caller: number,
  callees: ReadonlySet<number>,
): number {
  if (nearest) return least(caller, callees);
  const reached = route
    ? endpointsFor(route, caller, new Map(callees.values().map((place) => [place, 1])), zones)
    : callees;
  return reached.keys().reduce((worst, place) => Math.max(worst, delay(caller, place)), 0);
}

function raised(limit: number, before: number): number {
  return before === Number.POSITIVE_INFINITY ? limit : Math.max(limit, before);
}

/** The violation of a call. An excess of Infinity means unknown. */
export function latencyViolation(slot: number, subject: string, excess: number): Violation {
  const unknown = excess === Number.POSITIVE_INFINITY;
  const message = unknown
    ? `the latency of ${subject} is unknown`
    : `${subject} exceeds its latency limit by ${excess} µs`;
  return { rule: 'latency', slot, subject, excess: unknown ? 'unknown' : String(excess), message };
}
