import { type Communication, costOfCall, formatCommunication } from '../network/communication.ts';
import type { ResolvedOptions } from '../options.ts';
import type { Placed } from './facts.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import type { Network } from './network.ts';
import { placedInTheEnd } from './outcome.ts';
import type { Replay } from './replay.ts';
import type { TrafficFacts } from './traffic-facts.ts';

// biome-ignore lint/performance/noBarrelFile: keeps a released import path
export { type TrafficFacts, trafficFacts } from './traffic-facts.ts';

/** Communication cost at the start and in the end. */
export function communication(indexed: IndexedSnapshot, replay: Replay): Communication | undefined {
  const { traffic } = indexed;
  if (!traffic) return undefined;
  const [before, after] = beforeAndAfter(indexed, replay, ({ from, to, stress }, placed) => {
    const [callers, callees] = [placed[from], placed[to]];
    let roundTrips = 0n;
    for (const [g, count] of callers) {
      let each = 0;
      for (const [h, others] of callees) each += others * traffic.roundTrip(g, h);
      roundTrips += BigInt(count) * BigInt(each);
    }
    return costOfCall(stress, sizeOf(callers) * sizeOf(callees), roundTrips);
  });
  return formatCommunication(before, after);
}

/** Communication cost in the objective, in 10⁻¹² of the currency per hour. Undefined if it has no price. */
export function communicationCosts(
  indexed: IndexedSnapshot,
  options: Pick<ResolvedOptions, 'communicationPrice'>,
  replay: Replay,
): { before: bigint; after: bigint } | undefined {
  const { traffic } = indexed;
  if (!traffic || options.communicationPrice === undefined) return undefined;
  const { price, stepsOf } = traffic.scale(options);
  const [before, after] = beforeAndAfter(indexed, replay, ({ from, to, stress }, placed) => {
    const [callers, callees] = [placed[from], placed[to]];
    const steps = stepsOf(stress, sizeOf(callers) * sizeOf(callees));
    let sum = 0;
    for (const [g, count] of callers)
      for (const [h, others] of callees) sum += count * others * steps(traffic.roundTrip(g, h));
    return price * BigInt(sum);
  });
  return { before, after };
}

/** The total over all calls. @param costOf the cost of one call, given each workload's replicas per location */
function beforeAndAfter(
  indexed: IndexedSnapshot,
  replay: Replay,
  costOf: (call: TrafficFacts['calls'][number], placed: readonly Map<number, number>[]) => bigint,
): [before: bigint, after: bigint] {
  const { traffic, workloads, network } = indexed;
  const cost = (counts: readonly Placed[]) => {
    const placed = counts.map((one) => byLocation(network, one));
    return (traffic?.calls ?? []).reduce((sum, call) => sum + costOf(call, placed), 0n);
  };
  return [cost(workloads.map(({ counts }) => counts)), cost(placedInTheEnd(indexed, replay))];
}

/** Replicas per location. */
export function byLocation({ of }: Network, placed: Placed): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { node, count } of placed) counts.set(of[node], (counts.get(of[node]) ?? 0) + count);
  return counts;
}

export function sizeOf(counts: ReadonlyMap<number, number>): bigint {
  return BigInt(counts.values().reduce((sum, count) => sum + count, 0));
}
