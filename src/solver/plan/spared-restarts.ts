import { formatMoney, money } from '../../model/decimal.ts';
import type { Plan } from '../../model/plan.ts';
import type { Problem } from '../../model/problem.ts';
import type { Outcome } from '../core/strategy.ts';
import type { Score } from '../costs/levels.ts';
import { levelClaims } from '../objective/level-claims.ts';

/** States the moves and slots that a plan has for the sake of fewer restarts, and their part of its gap. */
export function sparedRestartsField(
  problem: Problem,
  score: Score,
  { unspared, bounds }: Outcome,
): Pick<Plan, 'sparesRestarts'> {
  if (!unspared) return {};
  const [own, other] = [score, { ...score, ...unspared }].map((one) => levelClaims(problem, one, bounds));
  const open = own.findIndex(({ gap }) => gap !== '0');
  const moves = Math.max(0, score.moves - unspared.moves);
  const slots = Math.max(0, score.slots - unspared.slots);
  if (open < 0 || moves + slots === 0) return {};
  const part = money(own[open].gap) - money(other[open].gap);
  return { sparesRestarts: { moves, slots, gap: formatMoney(part > 0n ? part : 0n) } };
}
