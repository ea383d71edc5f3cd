import { indexSnapshot } from '../check/indexed-snapshot.ts';
import { bothPlacements, reachedBy } from '../check/network-effects.ts';
import { replay } from '../check/replay.ts';
import { inForceWithCalls, targetNodes } from '../options/in-force.ts';
import type { Plan } from '../plan.ts';
import type { Snapshot } from '../snapshot.ts';

/** Two locations between which a call has traffic. Times are in microseconds, and Infinity if unknown. */
export interface Connection {
  /** In the snapshot's measure, as limits are. */
  readonly latency: number;
  readonly roundTrip: number;
  /** The keys of the caller and the callee. */
  readonly workloads: readonly string[];
  readonly hasStress: boolean;
}

/** The connections that calls use after a plan. */
export function* connectionsAfter(
  snapshot: Snapshot,
  plan: Pick<Plan, 'slots' | 'options'>,
): Generator<Connection> {
  const indexed = indexSnapshot(inForceWithCalls(snapshot, plan.options, targetNodes(plan)));
  const { network, allCalls = [] } = indexed;
  const [, placed] = bothPlacements(indexed, replay(indexed, plan));
  const isOneWay = snapshot.latency?.measure === 'one-way';
  for (const call of allCalls) {
    const workloads = [call.from, call.to].map((each) => indexed.workloads[each].key);
    for (const from of placed(call.from).keys())
      for (const to of reachedBy(network, call, from, placed(call.to)).keys()) {
        const latency = network.delay(from, to);
        yield {
          latency,
          roundTrip: latency + (isOneWay ? network.delay(to, from) : 0),
          workloads,
          hasStress: call.stress > 0n,
        };
      }
  }
}
