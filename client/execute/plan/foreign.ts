import type { Plan } from '../../../src/model/plan.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';

/** Why a plan must not be applied here. Plans and snapshots without an ID fit any cluster. */
export function foreignReason({ clusterId }: Plan, snapshot: Snapshot): string | undefined {
  return clusterId && snapshot.clusterId && clusterId !== snapshot.clusterId
    ? `the plan is for another cluster: its clusterId is ${clusterId}, and this cluster's is ${snapshot.clusterId}`
    : undefined;
}
