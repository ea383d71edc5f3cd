import { withoutPlaceholders } from '../../../src/model/options/placeholders.ts';
import type { Move, Plan } from '../../../src/model/plan.ts';
import { occupiedNodes } from '../../../src/model/replicas/placement.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { rebind } from '../../../src/planning/rebind.ts';
import { afterSlots, approve } from './approval.ts';
import { savingText } from './saving.ts';

export interface Rechecked {
  /** The plan's moves with the current pod names. */
  readonly slots: { moves: Move[] }[];
  /** Set when the moves no longer empty every node that the plan counts on. */
  readonly shortfall?: string;
}

/** Binds a plan to the current pods and computes what it still saves, for `restow check`. */
export function recheck(plan: Plan, snapshot: Snapshot): Rechecked {
  const current = withoutPlaceholders(snapshot, plan.options.ignorePriorityBelow);
  const bound = rebind(plan.slots, current);
  // A plan that matches no pod is for another cluster, or was already applied. It stays as it is, so that the
  // checker reports that.
  const slots = (bound.length > 0 ? bound : plan.slots).map(({ moves }) => ({ moves: [...moves] }));
  const approval = approve(plan, snapshot);
  const inUse = occupiedNodes(afterSlots(current, bound));
  const staying = approval.drain.filter((node) => inUse.has(node));
  if (staying.length === 0) return { slots };
  const lines = [
    savingText(approval, inUse, 'expected'),
    `Pods that the plan does not move run on ${staying.join(', ')}. apply waits for them, moves them or skips the node.`,
  ];
  return { slots, shortfall: lines.join('\n') };
}
