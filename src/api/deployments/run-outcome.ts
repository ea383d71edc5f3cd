/** How much of a plan was applied by a run that failed or was rejected. It is read from snapshots, so it serves every executor. */

import { z } from '@hono/zod-openapi';
import { coverageOf } from '../../approval/coverage.ts';
import { occupiedNodes } from '../../model/snapshot/placement.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { remainingSlots } from '../../planning/remaining-moves.ts';
import type { Solved } from '../../planning/solve-request.ts';
import { movesOf } from '../../rules/slot-check.ts';
import type { StoredDeploymentPlan } from '../../store/deployment-plans.ts';
import { type StoredSnapshot, snapshotAfter } from '../../store/deployments.ts';
import type { TenantStore } from '../../store/tenant-store.ts';

/** A later snapshot says more about the cluster's own changes than about the run. */
const WITHIN_MS = 3_600_000;

export const RunOutcome = z
  .strictObject({
    emptied: z.array(z.string()).describe('Those of the nodes to empty that were empty or gone.'),
    moves: z.int().describe('The planned moves that were made.'),
  })
  .meta({
    id: 'RunOutcome',
    description:
      'The first snapshot after a run that failed or was rejected, compared with the plan. Absent if none came within an hour.',
  });

/** The snapshot that shows how far a plan's run has come, if the run has failed or was rejected. */
export async function snapshotAfterRun(
  store: TenantStore,
  { deployment, state, claim, changedAt }: StoredDeploymentPlan,
): Promise<StoredSnapshot | undefined> {
  if ((state !== 'failed' && state !== 'rejected') || claim === null) return undefined;
  const snapshot = await snapshotAfter(store, deployment, changedAt);
  return snapshot && snapshot.createdAt <= changedAt + WITHIN_MS ? snapshot : undefined;
}

export function outcomeOf({ request, plan }: Solved, after: Snapshot): z.infer<typeof RunOutcome> {
  const inUse = occupiedNodes(after);
  return {
    emptied: coverageOf(plan, request.snapshot).nodesToEmpty.filter((node) => !inUse.has(node)),
    moves: movesOf(plan.slots).length - movesOf(remainingSlots(plan.slots, request.snapshot, after)).length,
  };
}
