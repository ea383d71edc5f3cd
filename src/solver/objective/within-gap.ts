import { levelsWithinMargin } from '../../model/options/objective.ts';
import type { Bounds, Problem, Schedule } from '../../model/problem.ts';
import { penaltiesIn } from '../costs/money.ts';
import { claimsWithMargin } from './level-claims.ts';
import { scoreOf } from './objective.ts';

/** Whether the option `gap` lets the search end. No gap excuses a forced goal that another plan might meet. */
export function isWithinGap(problem: Problem, best: Schedule, found: Bounds): boolean {
  const { gap } = problem;
  if (!gap) return false;
  const score = scoreOf(problem, best);
  const {
    bounds: [bound],
    marginBound,
  } = gap.of ?? found;
  if (problem.limitRepair && bound < penaltiesIn(problem, score.price)) return false;
  const bounds = found.bounds.with(0, bound);
  const [first, second] = levelsWithinMargin(claimsWithMargin(problem, score, { bounds, marginBound }));
  if (first.name !== 'unmet') return Number(first.gap) <= gap.most;
  return first.value === first.bound && Number(second.gap) <= gap.most;
}
