/** How much of a plan was applied by a run that did not finish. It is read from snapshots, so it serves every executor. */

import { z } from '@hono/zod-openapi';
import { coverageOf } from '../../approval/coverage.ts';
import { movesOf } from '../../later-checks/slot-check.ts';
import { occupiedNodes } from '../../model/snapshot/placement.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { remainingSlots } from '../../planning/remaining-moves.ts';
import type { Solved } from '../../planning/solve-request.ts';
import { mayHaveRun } from '../../store/deployment-plans.ts';
import type { Found } from './change.ts';

export const RunOutcome = z
  .strictObject({
    emptied: z.array(z.string()).describe('Those of the nodes to empty that were empty or gone.'),
    moves: z.int().describe('The planned moves that were made.'),
  })
  .meta({
    id: 'RunOutcome',
    description:
      'The latest snapshot after a run that failed, was rejected or was interrupted, compared with the plan. Absent once another run has begun.',
  });

/** Whether the latest snapshot shows how far the plan's unfinished run has come. An executor may upload before it reports its end. */
export function showsOutcome({ deployment, snapshot, plan, state }: Found): boolean {
  if (!['failed', 'rejected', 'lapsed'].includes(state) || plan.claim !== deployment.claims) return false;
  const hasChanged = snapshot.id !== plan.approvedFor;
  return state === 'lapsed'
    ? mayHaveRun(plan) && hasChanged
    : hasChanged || snapshot.confirmedAt >= plan.changedAt;
}

export function outcomeOf({ request, plan }: Solved, after: Snapshot): z.infer<typeof RunOutcome> {
  const inUse = occupiedNodes(after);
  return {
    emptied: coverageOf(plan, request.snapshot).nodesToEmpty.filter((node) => !inUse.has(node)),
    moves: movesOf(plan.slots).length - movesOf(remainingSlots(plan.slots, request.snapshot, after)).length,
  };
}
