import { ObjectIndex } from '../../src/planning/object-index.ts';
import { byProtection, PROTECTION_ADVICE, unprotectedWorkloads } from '../../src/planning/unprotected.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { Finding } from './finding.ts';

/** Movable workloads behind a Service that can lose requests when a pod is replaced. */
export function lostRequests({ snapshot, collected, addOns = [] }: ClusterState): Finding[] {
  const objects = new ObjectIndex({ items: [...collected.objects.items, ...addOns] });
  return byProtection(unprotectedWorkloads(snapshot, objects)).map(([protection, workloads]) => {
    const { code, risk, remedy } = PROTECTION_ADVICE[protection];
    const objects = workloads.map((workload) => `Workload ${workload}`);
    return { severity: 'warning', code, objects, reason: risk, remedy };
  });
}
