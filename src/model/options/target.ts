import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { byName, sortedRecord } from '../snapshot/placement.ts';
import { refKey } from '../snapshot.ts';
import { NodeName, WorkloadRef } from '../values/names.ts';

const EXAMPLE = { workload: 'web', nodes: { 'node-1': 2, 'node-2': 1 } };

const WorkloadTarget = z
  .strictObject({
    workload: WorkloadRef.describe(
      'The workload, as namespace/name. A bare name is in the namespace `default`.',
    ),
    nodes: z
      .record(NodeName, z.int().min(0).max(LIMITS.replicas))
      .meta({ maxProperties: LIMITS.nodes })
      .describe('Replica count per node. The counts must add up to the replicas of the workload.'),
  })
  .meta({ id: 'WorkloadTarget', examples: [EXAMPLE] });

/** The desired final placement, in the form of a plan's `placement`. */
export const Target = z.array(WorkloadTarget).meta({
  maxItems: LIMITS.workloads,
  examples: [[EXAMPLE]],
  description:
    'The placement for the strategy `target`, in the format of `placement`. Unlisted workloads stay. Blocked moves are listed in `unreached`.',
});
export type Target = z.infer<typeof Target>;

/** Sorted by name, without zero counts. Undefined for an empty target. */
export function resolveTarget(target: Target): Target | undefined {
  if (target.length === 0) return undefined;
  return target
    .map(({ workload, nodes }) => ({
      workload: refKey(workload),
      nodes: sortedRecord(Object.entries(nodes).filter(([, count]) => count > 0)),
    }))
    .sort((a, b) => byName(a.workload, b.workload));
}
