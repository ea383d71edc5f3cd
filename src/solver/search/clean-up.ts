/** Clean-up passes that remove needless moves and slots from a plan. */

import { better, hasPlacementCosts } from '../costs/levels.ts';
import { hasRepairs } from '../costs/repair.ts';
import type { ScheduleState } from '../state/schedule-state.ts';
import { firstSlot } from './fit.ts';

/** Cancels moves off nodes that stay in use, unless a rule or the objective needs them. */
export function cancelNeedlessMoves(draft: ScheduleState): void {
  const { groupNode } = draft.problem;
  const movesMayPay = hasRepairs(draft.problem) || hasPlacementCosts(draft.problem);
  for (const [group, target, slot, count] of [...draft.rows.all()]) {
    for (let i = 0; i < count && draft.hosted[groupNode[group]] > 0; i++) {
      const before = movesMayPay && draft.score();
      if (!draft.takeBack(group, target, slot)) break;
      if (!before || !better(draft.problem, before, draft.score())) continue;
      draft.move(group, target, slot, 1);
      break;
    }
  }
  draft.settle();
}

/** Shortens the plan while all moves of its last slot fit into earlier slots. */
export function compactSlots(draft: ScheduleState): void {
  while (draft.last > 1) {
    const before = draft.score();
    const mark = draft.mark();
    if (!moveToEarlierSlots(draft, draft.last) || !better(draft.problem, draft.score(), before)) {
      draft.rollBack(mark);
      break;
    }
  }
  draft.settle();
}

/** Moves every row of the last slot to an earlier one. On failure the caller must roll back. */
function moveToEarlierSlots(draft: ScheduleState, last: number): boolean {
  for (const [group, target, slot, count] of [...draft.rows.all()]) {
    if (slot !== last) continue;
    for (let i = 0; i < count; i++) {
      if (!draft.takeBack(group, target, slot)) return false;
      const earlier = firstSlot(draft, group, target);
      if (earlier === 0 || earlier >= last) return false;
      draft.move(group, target, earlier, 1);
    }
  }
  return true;
}
