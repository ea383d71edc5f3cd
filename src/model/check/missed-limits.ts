import type { IndexedSnapshot } from './indexed-snapshot.ts';
import { plainExcess } from './latency-excess.ts';
import { type Placement, startPlacement } from './placements.ts';
import { worstChains } from './worst-chain.ts';

export interface Missed {
  readonly workloads: readonly number[];
  /** Microseconds. The latency is infinite where it is unknown. */
  readonly limit: number;
  readonly latency: number;
}

/** The stated latency limits of calls and paths that a placement misses. @param placed by location */
export function missedLimits(
  { network, calls, paths }: Pick<IndexedSnapshot, 'network' | 'calls' | 'paths'>,
  placed: Placement,
): Missed[] {
  const placesOf = (workload: number): Set<number> => new Set(placed(workload).keys());
  return [
    ...calls.map((call) => ({
      workloads: [call.from, call.to],
      limit: call.limit,
      latency: call.limit + plainExcess(network, call, placesOf(call.from), placesOf(call.to)),
    })),
    ...paths.map(({ workloads, hops, limit, starts }) => {
      const { longest, isUnknown } = worstChains(network, hops, workloads.map(placesOf), starts);
      return { workloads, limit, latency: isUnknown ? Number.POSITIVE_INFINITY : longest };
    }),
  ].filter(({ limit, latency }) => latency > limit);
}

/** The stated limits of a snapshot as it is, and the names of those that it misses. */
export function limitsMet(indexed: IndexedSnapshot): { total: number; met: number; missed: string[] } {
  const { calls, paths, network, workloads } = indexed;
  const missed = missedLimits(
    indexed,
    startPlacement(indexed, (node) => network.of[node]),
  ).map((limit) => limit.workloads.map((w) => workloads[w].key).join(' -> '));
  const total = calls.length + paths.length;
  return { total, met: total - missed.length, missed };
}
