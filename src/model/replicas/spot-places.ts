import { countReplicas, countsOf } from '../snapshot/placement.ts';
import { mostOnSpot } from '../snapshot/spot.ts';
import { type Snapshot, workloadKey } from '../snapshot.ts';

/**
 * The most replicas that may be on spot nodes once `makeRoom` has given one a place there, for the workloads that have a
 * limit. A share counts the pending replicas too. A converted cluster has no limits, because kube-scheduler knows none.
 */
export function spotLimitsOfPlaces({ nodes, workloads, defaults }: Snapshot): Map<string, number> {
  const spotNodes = new Set(
    nodes.filter(({ capacityType }) => capacityType === 'spot').map(({ name }) => name),
  );
  if (defaults || spotNodes.size === 0) return new Map();
  return new Map(
    workloads.flatMap((workload): [string, number][] => {
      const { spot, pending = 0 } = workload;
      const key = workloadKey(workload);
      if (!spot) return spotNodes.isDisjointFrom(countsOf(workload)) ? [[key, 0]] : [];
      const replicas = countReplicas(workload) + pending;
      const most = mostOnSpot(spot, replicas);
      return most < replicas ? [[key, most]] : [];
    }),
  );
}
