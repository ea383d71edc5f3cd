/**
 * A repaired plan must keep the approved plan's reserve: the spare capacity for rollouts, a lost node or a
 * scale-up.
 */
import { checkPlan } from '../../../src/model/check/index.ts';
import { resolveOptions } from '../../../src/model/options.ts';
import { movesOf, type RunSlot, withoutPods } from './approval.ts';
import type { RepairInput } from './repair-input.ts';
import { withCurrentWorkloads } from './slot-check.ts';

type Context = Pick<RepairInput, 'snapshot' | 'options' | 'approval'>;

/**
 * Whether the reserve holds after the slots. Nodes that the run has cordoned count as schedulable, because it
 * could uncordon them.
 */
export function keepsReserve({ snapshot, options, approval }: Context, slots: readonly RunSlot[]): boolean {
  if (!approval.reserve || slots.length === 0) return true;
  const { parts, spare } = approval.reserve;
  const usable = new Set([...approval.drain, ...spare]).difference(new Set(approval.required));
  const nodes = snapshot.nodes.map((node) =>
    usable.has(node.name) ? { ...node, unschedulable: false } : node,
  );
  const uncordoned = { ...snapshot, nodes };
  const keep = { nodes: [...(approval.limits?.keep?.nodes ?? []), ...spare] };
  const plan = {
    slots: slots.map(({ moves }) => ({ moves: withCurrentWorkloads(moves, uncordoned) })),
    reserve: { nodes: [] },
  };
  const { violations } = checkPlan(
    uncordoned,
    resolveOptions(uncordoned, { ...options, keep, reserve: parts }),
    plan,
  );
  return violations.every(({ rule }) => rule !== 'reserve');
}

/**
 * Drops the moves off the last nodes to be emptied, until the reserve holds. The result may break other rules.
 * A node that was named for a drain is emptied whatever that costs.
 */
export function withinReserve(context: Context, slots: readonly RunSlot[]): readonly RunSlot[] {
  const sources = [
    ...new Set(movesOf(slots).map(({ from }) => from)).difference(new Set(context.approval.required)),
  ];
  let rest = slots;
  for (let count = 1; !keepsReserve(context, rest); count *= 2) {
    const staying = new Set(sources.slice(-count));
    rest = withoutPods(slots, ({ from }) => staying.has(from));
    if (count >= sources.length) break;
  }
  return rest;
}
