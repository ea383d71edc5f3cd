import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { type Movers, moversOf, type Present, walkCopies } from './copies.ts';
import { allExcess, latencyViolation, nearestExcess } from './latency-excess.ts';
import type { LimitedCall } from './limited-calls.ts';
import { localLatency } from './local-latency.ts';
import type { Network } from './network.ts';

/**
 * Rule latency, (4) of the paper. The option `latencyIn` says when it holds: after the last slot (`end`), after
 * every slot (`slots`), or between all copies alive in a slot (`copies`). Excess in microseconds, or `unknown`. A
 * slot is checked only for the pairs with a replica that moves in it. With reach `nearest`, these are the callers
 * that move, or all callers if a callee moves.
 */
export function latency(context: CheckContext): Violation[] {
  const { indexed, replay } = context;
  const { latencyIn } = context.options;
  const { calls, callsOf, network } = indexed;
  const walk = walkCopies(indexed);
  const violations = localLatency(context);
  const checkSlot = (
    slot: number,
    workloads: Iterable<number>,
    presenceOf: (workload: number) => Present,
  ) => {
    const seen = new Map<number, Present>();
    const present = (workload: number): Present => {
      const copies = seen.get(workload) ?? presenceOf(workload);
      seen.set(workload, copies);
      return copies;
    };
    for (const index of callsAbout(callsOf, workloads)) {
      const call = calls[index];
      if (call.route) continue;
      const excess = excessOf(network, call, present(call.from), present(call.to));
      if (excess > 0) violations.push(latencyViolation(slot, call.subject, excess));
    }
  };

  const moved = new Set<number>();
  for (const [index, { carried }] of replay.entries()) {
    const movers: Movers = moversOf(indexed, carried);
    if (latencyIn === 'copies')
      checkSlot(index + 1, movers.keys(), (workload) => walk.during(workload, movers));
    walk.carryOut(movers);
    if (latencyIn === 'slots')
      checkSlot(index + 1, movers.keys(), (workload) => walk.after(workload, movers));
    for (const workload of movers.keys()) moved.add(workload);
  }
  if (latencyIn === 'end') {
    checkSlot(replay.length, moved, (workload) => {
      const all = walk.placed(workload);
      return { all, moving: all, lasting: all };
    });
  }
  return violations;
}

function excessOf(network: Network, call: LimitedCall, callers: Present, callees: Present): number {
  if (call.nearest) {
    const affected = callees.moving.length > 0 ? callers.all : callers.moving;
    return nearestExcess(network, call, affected, callees.lasting);
  }
  return Math.max(
    allExcess(network, call, callers.moving, callees.all),
    allExcess(network, call, callers.all, callees.moving),
  );
}

function callsAbout(callsOf: readonly (readonly number[])[], workloads: Iterable<number>): Set<number> {
  const calls = new Set<number>();
  for (const workload of workloads) for (const call of callsOf[workload]) calls.add(call);
  return calls;
}
