import { type OpenablePool, openedIn } from '../../model/options/openable.ts';
import type { Plan } from '../../model/plan.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { carryOut, initialProgress } from '../progress.ts';
import { rowsOf } from '../schedule.ts';
import { moneyText } from './money.ts';

/** New nodes that host something in the end, sorted by name. */
export function openedNodes(
  problem: Problem,
  openable: readonly OpenablePool[],
  schedule: Schedule,
): NonNullable<Plan['opened']> {
  const progress = initialProgress(problem);
  carryOut(problem, progress, rowsOf(schedule));
  const poolOf = openedIn(openable);
  return [...problem.nodeNames.keys()]
    .filter((n) => progress.hosted[n] > 0 && poolOf(problem.nodeNames[n]))
    .map((n) => ({ node: problem.nodeNames[n], pricePerHour: moneyText(problem, problem.bill[n]) }));
}
