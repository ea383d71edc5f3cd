import type { ScheduleState } from '../state/schedule-state.ts';
import type { Holes } from './holes.ts';
import type { NodeGroups } from './node-groups.ts';
import type { Weights } from './weights.ts';

/** Empties a node by best fit, the largest replica first. Changes nothing if some replica fits nowhere. */
export function drain(
  draft: ScheduleState,
  weights: Weights,
  groups: NodeGroups,
  holes: Holes,
  node: number,
): boolean {
  const mark = draft.mark();
  const touched: number[] = [];
  for (const group of bySize(draft, weights, groups.on(node))) {
    while (draft.left[group] > 0) {
      const [target, slot] = holes.best(group);
      if (target < 0) {
        draft.rollBack(mark);
        for (const changed of touched) holes.refresh(changed);
        return false;
      }
      draft.move(group, target, slot, 1);
      holes.refresh(target);
      touched.push(target);
    }
  }
  return true;
}

function bySize(
  { problem: { groupWorkload } }: ScheduleState,
  { size }: Weights,
  groups: Int32Array,
): Int32Array {
  return groups.slice().sort((a, b) => size[groupWorkload[b]] - size[groupWorkload[a]] || a - b);
}

/** The last slot for evictions, so that later slots can use the freed capacity. */
const LATEST = 2;

/** Evicts the replicas that are cheaper at the multipliers of another node by more than a move costs. */
export function sendOff(
  draft: ScheduleState,
  weights: Weights,
  groups: NodeGroups,
  holes: Holes,
  node: number,
): void {
  const { groupWorkload, groupMovable } = draft.problem;
  const latest = Math.min(LATEST, draft.slots - 1);
  for (const group of bySize(draft, weights, groups.on(node))) {
    const workload = groupWorkload[group];
    if (!groupMovable[group] || weights.relief(workload, node) <= 0) continue;
    while (draft.left[group] > 0) {
      const [target, slot] = holes.best(group, latest);
      if (target < 0 || weights.vectorOf[target] === weights.vectorOf[node]) break;
      draft.move(group, target, slot, 1);
      holes.refresh(target);
    }
  }
  holes.refresh(node);
}
