/** The objective counts all moves alike. These comparisons also know that a pod restarts only for a saving. */
import { totalOf } from '../../model/plan/statement.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { byLevels } from '../core/order.ts';
import { restartsIn } from '../core/restarts.ts';
import { evaluate, levelsOf } from '../costs/levels.ts';
import { billOfEnd, endStateOf } from './end-state.ts';
import { isWorthwhile } from './minimum-saving.ts';
import { isPreferred, rankOf } from './objective.ts';
import { billedEnd } from './traffic-nodes.ts';

/** Whether `a` has fewer restarts than `b`, and is as good in all but its moves and slots. */
export function sparesRestarts(problem: Problem, a: Schedule, b: Schedule): boolean {
  if (byLevels(restartsIn(problem, a), restartsIn(problem, b)) >= 0) return false;
  const [levels, others] = [a, b].map((one) =>
    levelsOf(problem, { ...rankOf(problem, endStateOf(problem, one)), moves: 0, slots: 0 }),
  );
  const [bill, other] = [a, b].map((one) => totalOf(billOfEnd(problem, billedEnd(problem, one)).after));
  return byLevels(levels, others) <= 0 && bill <= other && keepsMinimumSaving(problem, a);
}

/** `isPreferred`, unless one of the schedules spares restarts of the other. */
export function isPreferredWithRestarts(problem: Problem, a: Schedule, b: Schedule): boolean {
  return sparesRestarts(problem, a, b) || (isPreferred(problem, a, b) && !sparesRestarts(problem, b, a));
}

export function keepsMinimumSaving(problem: Problem, schedule: Schedule): boolean {
  const minimum = problem.restarts?.minimumSaving;
  if (!minimum) return true;
  const { before, after } = billOfEnd(problem, billedEnd(problem, schedule));
  return isWorthwhile(minimum, totalOf(before) - totalOf(after), evaluate(problem, schedule).moves);
}
