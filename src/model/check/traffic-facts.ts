import { type CommunicationScale, communicationScale } from '../network/communication-scale.ts';
import { longestRoundTrip } from '../network/longest-round-trip.ts';
import type { ResolvedOptions } from '../options.ts';
import { resourceUnits } from '../quantity.ts';
import { refKey, type Snapshot } from '../snapshot.ts';
import type { WorkloadFacts } from './facts.ts';
import type { Network } from './network.ts';

/** What communication cost is about: calls with stress whose workloads both have replicas. */
export interface TrafficFacts {
  readonly calls: readonly { readonly from: number; readonly to: number; readonly stress: bigint }[];
  /** Microseconds there and back between two locations; an unknown round trip is the longest that is known. */
  roundTrip(from: number, to: number): number;
  /** How the objective counts it. */
  scale(options: Pick<ResolvedOptions, 'communicationPrice'>): CommunicationScale;
}

/** Undefined where nothing is known to flow, or no latency is known. */
export function trafficFacts(
  snapshot: Snapshot,
  workloads: readonly WorkloadFacts[],
  workloadIndex: ReadonlyMap<string, number>,
  { delay }: Network,
): TrafficFacts | undefined {
  const calls = (snapshot.calls ?? []).flatMap(({ from, to, stress = 0 }) => {
    const ends = {
      from: workloadIndex.get(refKey(from)) as number,
      to: workloadIndex.get(refKey(to)) as number,
    };
    const isIdle = [ends.from, ends.to].some((workload) => workloads[workload].counts.length === 0);
    const bytes = resourceUnits('stress', stress);
    return isIdle || bytes === 0n ? [] : [{ ...ends, stress: bytes }];
  });
  const longest = calls.length > 0 ? longestRoundTrip(snapshot) : 0;
  if (longest === 0) return undefined;
  const isOneWay = snapshot.latency?.measure === 'one-way';
  return {
    calls,
    roundTrip: (from, to) => {
      const time = isOneWay ? delay(from, to) + delay(to, from) : delay(from, to);
      return time === Number.POSITIVE_INFINITY ? longest : time;
    },
    scale: (options) => communicationScale(snapshot, options),
  };
}
