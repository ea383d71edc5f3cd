import { formatMoney, money } from '../decimal.ts';
import { totalOf } from '../plan/statement.ts';
import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { emptyNodes, endState } from './end-state.ts';

/**
 * Rule minimum-saving: a plan with moves saves at least the given total, and the given amount per move. Excess in
 * money.
 */
export function minimumSaving({ indexed, options, plan: claim, replay }: CheckContext): Violation[] {
  const { plan = '0', perMove = '0' } = options.minimumSaving ?? {};
  const moves = replay.reduce((sum, { stated }) => sum + stated.length, 0);
  if (options.minimumSaving === undefined || moves === 0) return [];
  const { before, after } = endState(indexed, options, replay, emptyNodes(indexed, options, claim, replay));
  const saved = totalOf(before) - totalOf(after);
  const least = { plan: money(plan), perMove: money(perMove) * BigInt(moves) };
  return (['plan', 'perMove'] as const).flatMap((subject): Violation[] => {
    const missing = least[subject] - saved;
    // A minimum of zero is no limit, even for a plan that raises the bill.
    if (least[subject] === 0n || missing <= 0n) return [];
    const message = `the plan saves ${formatMoney(saved)} per hour with ${counted(moves, 'moves')}; the minimum is ${formatMoney(least[subject])}`;
    return [{ rule: 'minimum-saving', slot: 0, subject, excess: formatMoney(missing), message }];
  });
}
