import type { LocalRoute } from '../network/routes.ts';
import type { Snapshot } from '../snapshot.ts';
import { callFacts } from './call-facts.ts';
import type { WorkloadFacts } from './facts.ts';

/** A call with a latency limit whose workloads both have replicas. */
export interface LimitedCall {
  readonly from: number;
  readonly to: number;
  /** The limit d in microseconds. */
  readonly limit: number;
  /** Set for a limit of `keepLatency`, which no call misses by starting beyond it. */
  readonly isUnstated?: boolean;
  readonly nearest: boolean;
  readonly route?: LocalRoute | undefined;
  /** How violations name it: `default/web -> default/cart`. */
  readonly subject: string;
  /** Distinct locations of the callees at the start. */
  readonly calleeStarts: ReadonlySet<number>;
}

/** Sorted by caller, then callee. */
export function limitedCalls(
  snapshot: Snapshot,
  workloads: readonly WorkloadFacts[],
  workloadIndex: ReadonlyMap<string, number>,
  locationOfNode: readonly number[],
  defaultLimit?: number,
): LimitedCall[] {
  return callFacts(snapshot, workloads, workloadIndex).flatMap((call) => {
    const limit = call.limit ?? defaultLimit;
    if (limit === undefined) return [];
    const calleeStarts = new Set(workloads[call.to].counts.map(({ node }) => locationOfNode[node]));
    return [{ ...call, limit, isUnstated: call.limit === undefined, calleeStarts }];
  });
}
