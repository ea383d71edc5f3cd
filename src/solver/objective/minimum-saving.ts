/** The option `minimumSaving`, which drops a plan that saves too little in total or per move. */

import { formatMoney, money } from '../../model/decimal.ts';
import type { ResolvedOptions } from '../../model/options.ts';
import { totalOf } from '../../model/plan/statement.ts';
import type { Warning } from '../../model/plan.ts';
import type { Problem } from '../../model/problem.ts';
import { counted } from '../../model/values/counted.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import type { Outcome } from '../core/strategy.ts';
import { evaluate, hasPlacementCosts, isProved, levelsOf } from '../costs/levels.ts';
import { billOf, moneyUnits } from '../costs/money.ts';
import { keepsRoom } from '../room/keep-room.ts';
import { billOfEnd } from './end-state.ts';
import { scoreOf } from './objective.ts';
import { billedEnd, dependsOnNodes } from './traffic-nodes.ts';

/** A plan that saves too little. */
interface Withheld {
  /** In 10⁻¹² of the currency per hour. */
  readonly saved: bigint;
  readonly moves: number;
}

/**
 * Whether a saving justifies the moves.
 * @param amount in 10⁻¹² of the currency per hour
 */
export function isWorthwhile(
  minimum: { plan?: string | undefined; perMove?: string | undefined } | undefined,
  amount: bigint,
  moves: number,
): boolean {
  const { plan = '0', perMove = '0' } = minimum ?? {};
  return moves === 0 || (amount >= money(plan) && amount >= money(perMove) * BigInt(moves));
}

/** An empty node that a plan keeps counts in its bill before the plan too, so no bound limits the saving. */
function mayHoldIdleNode(problem: Problem): boolean {
  const occupied = new Set(problem.groupNode);
  return (
    keepsRoom(problem) &&
    problem.room.unbilled.some((isNew, n) => !isNew && !problem.kept[n] && !occupied.has(n))
  );
}

/**
 * Returns the outcome, or the empty plan if it saves too little. The empty plan is proved optimal if the bound rules
 * out a large enough saving. That needs a bound on the bill alone: the lexicographic objective, or no cost for moves
 * and placement.
 */
export function worthwhile<Found extends Outcome>(
  problem: Problem,
  options: ResolvedOptions,
  found: Found,
): { outcome: Found; withheld?: Withheld } {
  if (options.minimumSaving === undefined) return { outcome: found };
  const bill = billOfEnd(problem, billedEnd(problem, found.schedule));
  const before = totalOf(bill.before);
  const saved = before - totalOf(bill.after);
  const after = evaluate(problem, found.schedule);
  if (isWorthwhile(options.minimumSaving, saved, after.moves)) return { outcome: found };
  const isPriceBound =
    (problem.objective === 'lexicographic' || (problem.alpha === 0 && !hasPlacementCosts(problem))) &&
    !problem.reserve?.idle.length &&
    !mayHoldIdleNode(problem) &&
    !dependsOnNodes(problem);
  const maxSaving = (): bigint => before - moneyUnits(problem, billOf(problem, Math.ceil(found.bounds[0])));
  const nonePays = isPriceBound && !isWorthwhile(options.minimumSaving, maxSaving(), 1);
  const values = levelsOf(problem, scoreOf(problem, EMPTY_SCHEDULE));
  const proved = nonePays || isProved(values, found.bounds);
  return {
    outcome: {
      ...found,
      schedule: EMPTY_SCHEDULE,
      missing: undefined,
      bounds: proved ? values : found.bounds,
      proved,
      stoppedBy: proved ? 'proof' : found.stoppedBy === 'proof' ? 'strategy-end' : found.stoppedBy,
    },
    withheld: { saved, moves: after.moves },
  };
}

export function withheldWarning({ saved, moves }: Withheld): Warning {
  const message = `The best plan found saves ${formatMoney(saved)} per hour with ${counted(moves, 'moves')}, which is below the minimum saving, so no replica moves`;
  return { code: 'minimum-saving', subject: 'minimumSaving', message };
}
