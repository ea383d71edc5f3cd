import { namespaceFacts } from '../../src/model/check/namespace-facts.ts';
import { readableUnits } from '../../src/model/quantity.ts';
import { workloadKey } from '../../src/model/snapshot.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { Finding } from './finding.ts';

/** Quotas without room for a surge pod, by the checker's rule. */
export function fullQuotas({ snapshot }: Pick<ClusterState, 'snapshot'>): Finding[] {
  const { workloads } = snapshot;
  return namespaceFacts(snapshot, workloads).quotas.flatMap(
    ({ subject, resource, room, taken }): Finding[] => {
      const held = workloads.filter(({ movable }, i) => movable !== false && (taken[i] ?? room) > room);
      if (held.length === 0) return [];
      const left = room > 0n ? `has room for ${readableUnits(resource, room)}` : 'has no room';
      return [
        {
          severity: 'warning',
          code: 'full-quota',
          objects: held.map((workload) => `Workload ${workloadKey(workload)}`),
          reason: `ResourceQuota ${subject} ${left}, and a replacement pod must start before the original stops: the workload cannot move`,
          remedy: 'Raise the quota by one pod, at least while a plan is applied',
        },
      ];
    },
  );
}
