/**
 * The phase `floor`. Allowing new nodes must never cost more, so this solves the same request without them, exactly as
 * it would be solved alone. It stops as soon as a bound shows that the result cannot win.
 */
import { levelsOf } from '../levels.ts';
import { scoreOf } from '../objective.ts';
import { rowsOf, toSchedule } from '../schedule.ts';
import { isFeasible } from '../state/feasibility.ts';
import type { Context, StageEnd } from './context.ts';
import { selectAmongCases } from './selection/branch-and-bound.ts';
import { nextStage, startState } from './stages.ts';
import { offer, type State } from './state.ts';
import { selectionWork } from './target.ts';
import { FINAL_RULES } from './tuning.ts';

export async function* floorStage(context: Context, state: State): AsyncGenerator<number, StageEnd, void> {
  const { problem } = context;
  const [value] = levelsOf(problem, scoreOf(problem, state.best));
  if (!state.floor) {
    // Preparing the other problem costs more than asking this one's master.
    const goal = { alpha: problem.alpha, opensNone: true };
    const work = FINAL_RULES.selectionWork * selectionWork(problem);
    const { bound } = yield* selectAmongCases(context.model, goal, [...state.cuts], value, work);
    if (bound >= value) return { isLast: true };
  }
  const fixed = context.withoutNewNodes;
  state.floor ??= startState(fixed.problem);
  const { isLast, work = 0 } = yield* nextStage(fixed, state.floor);
  // The two problems may count in different units of money.
  const least = BigInt(Math.floor(state.floor.bounds[0])) * fixed.problem.moneyUnit;
  if (!isLast) return { isLast: least >= BigInt(Math.ceil(value)) * problem.moneyUnit, work };
  const index = new Map(problem.nodeNames.map((name, node) => [name, node]));
  const schedule = toSchedule(
    rowsOf(state.floor.best).map(([group, target, slot, count]) => {
      return [group, index.get(fixed.problem.nodeNames[target]) as number, slot, count] as const;
    }),
  );
  if (isFeasible(problem, schedule)) yield* offer(problem, state, schedule);
  return { isLast, work };
}
