import { pathName } from '../canonical/paths.ts';
import { type CallRoute, hopsOf } from '../network/call-delay.ts';
import { byName } from '../snapshot/placement.ts';
import type { Snapshot } from '../snapshot.ts';
import { refKey } from '../snapshot.ts';
import type { WorkloadFacts } from './facts.ts';
import type { Network } from './network.ts';
import { type Chains, worstChains } from './worst-chain.ts';

/** A path with a latency limit whose workloads all have replicas. */
export interface LimitedPath {
  /** In the order of the path. */
  readonly workloads: readonly number[];
  /** The route from each workload to the next. */
  readonly hops: readonly CallRoute[];
  /** The limit d in microseconds. */
  readonly limit: number;
  /** How violations name it: `default/web -> default/cart -> default/db`. */
  readonly subject: string;
  /** Locations of the replicas at the start, along the path. */
  readonly starts: readonly ReadonlySet<number>[];
  /** The path's chains before the plan. */
  readonly atStart: Chains;
}

/** Sorted by name. */
export function limitedPaths(
  snapshot: Snapshot,
  workloads: readonly WorkloadFacts[],
  workloadIndex: ReadonlyMap<string, number>,
  network: Network,
): LimitedPath[] {
  const routesAlong = hopsOf(snapshot);
  return (snapshot.paths ?? [])
    .map((path) => {
      const steps = path.workloads.map((ref) => workloadIndex.get(refKey(ref)) as number);
      const starts = steps.map((w) => new Set(workloads[w].counts.map(({ node }) => network.of[node])));
      const hops = routesAlong(path);
      return {
        workloads: steps,
        hops,
        limit: path.maxLatencyMicroseconds,
        subject: pathName(path),
        starts,
        atStart: worstChains(network, hops, starts, starts),
      };
    })
    .filter(({ starts }) => starts.every((places) => places.size > 0))
    .sort((a, b) => byName(a.subject, b.subject));
}
