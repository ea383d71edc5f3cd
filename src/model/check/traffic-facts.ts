import { type CommunicationScale, communicationScale } from '../network/communication-scale.ts';
import { longestRoundTrip } from '../network/longest-round-trip.ts';
import type { ResolvedOptions } from '../options.ts';
import { resourceUnits } from '../quantity.ts';
import { refKey, type Snapshot } from '../snapshot.ts';
import type { WorkloadFacts } from './facts.ts';
import type { Network } from './network.ts';

/** Calls with stress whose workloads both have replicas. */
export interface TrafficFacts {
  readonly calls: readonly {
    readonly from: number;
    readonly to: number;
    readonly stress: bigint;
    /** Whether each caller talks only to its nearest callee. */
    readonly isRouted: boolean;
  }[];
  /** The round trip between two locations, in microseconds. An unknown one counts as the longest known. */
  roundTrip(from: number, to: number): number;
  /** How the objective counts communication cost. */
  scale(options: Pick<ResolvedOptions, 'communicationPrice'>): CommunicationScale;
}

/** The inputs of communication cost. Undefined if no call has traffic or no latency is known. */
export function trafficFacts(
  snapshot: Snapshot,
  workloads: readonly WorkloadFacts[],
  workloadIndex: ReadonlyMap<string, number>,
  network: Network,
): TrafficFacts | undefined {
  const facts = readTraffic(snapshot, workloads, workloadIndex, network);
  return facts.calls.length > 0 && longestRoundTrip(snapshot) > 0 ? facts : undefined;
}

export function readTraffic(
  snapshot: Snapshot,
  workloads: readonly WorkloadFacts[],
  workloadIndex: ReadonlyMap<string, number>,
  { delay }: Network,
): TrafficFacts {
  const calls = (snapshot.calls ?? []).flatMap(({ from, to, stress = 0, reach }) => {
    const ends = {
      from: workloadIndex.get(refKey(from)) as number,
      to: workloadIndex.get(refKey(to)) as number,
    };
    const isIdle = [ends.from, ends.to].some((workload) => workloads[workload].counts.length === 0);
    const bytes = resourceUnits('stress', stress);
    return isIdle || bytes === 0n ? [] : [{ ...ends, stress: bytes, isRouted: reach === 'nearest' }];
  });
  const isOneWay = snapshot.latency?.measure === 'one-way';
  let longest: number | undefined;
  return {
    calls,
    roundTrip: (from, to) => {
      const time = isOneWay ? delay(from, to) + delay(to, from) : delay(from, to);
      if (time < Number.POSITIVE_INFINITY) return time;
      longest ??= longestRoundTrip(snapshot);
      return longest;
    },
    scale: (options) => communicationScale(snapshot, options),
  };
}
