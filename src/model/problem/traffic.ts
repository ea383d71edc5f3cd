import { callRoutes, type LocalRoute } from '../network/routes.ts';
import { resourceUnits } from '../quantity.ts';
import { refKey, type Snapshot } from '../snapshot.ts';

/** A call with traffic whose workloads both have replicas. */
export interface Traffic {
  /** The calling workload, and the called one. */
  readonly from: number;
  readonly to: number;
  /**
   * Bytes per second by the iDynamics paper's equation (1), above 0: the average of both directions, over all pairs of replicas
   * together. One pair of a caller and a callee carries stress / (replicas of from · replicas of to).
   */
  readonly stress: number;
  /** Set where each caller's traffic is charged to its nearest callee alone. */
  readonly isRouted?: true;
  /** Set where the callee's routing decides the shares, so that they are not even. */
  readonly route?: LocalRoute;
}

/** Sorted by caller, then callee. */
export function trafficOf(snapshot: Snapshot, workloadIndex: ReadonlyMap<string, number>): Traffic[] {
  const routeOf = callRoutes(snapshot);
  return (snapshot.calls ?? [])
    .flatMap((call) => {
      const from = workloadIndex.get(refKey(call.from));
      const to = workloadIndex.get(refKey(call.to));
      const stress = Number(resourceUnits('stress', call.stress ?? 0));
      if (from === undefined || to === undefined || stress === 0) return [];
      const route = routeOf(call);
      return [
        {
          from,
          to,
          stress,
          ...(route && { route }),
          ...(call.reach === 'nearest' && { isRouted: true as const }),
        },
      ];
    })
    .sort((a, b) => a.from - b.from || a.to - b.to);
}
