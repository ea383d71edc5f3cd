/** The phase `placement`: HiGHS solves `PlacementModel` for a bound, and packing starts from its solution. */

import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import { evaluate, isRefuted, levelsOf } from '../costs/levels.ts';
import { provenValue } from '../ilp/attempt.ts';
import { limitsOf, withWorkPerCall, workOf } from '../ilp/work.ts';
import { FALSE_BOUND } from '../objective/false-bounds.ts';
import { scoreOf } from '../objective/objective.ts';
import type { Context, StageEnd } from './context.ts';
import { worthOf } from './effort.ts';
import { gapOf, raiseBounds, type State } from './state.ts';
import type { PlacementCall } from './tuning.ts';

/** The limits on nodes and callbacks are those of a fourth attempt of `ilp`, so the work ends a call first. */
const DOUBLINGS = 3;
/** A call on fixed nodes seeks a packing within this share of the solution that chose them. */
const FIXED_RANGE = 0.08;
const EXPECTED_WORK_PER_NON_ZERO = 20;

/** One call of HiGHS. It ends its stage, so a job that resumes never repeats it. */
export async function* placementStage(
  { problem, placementModel: model, engine }: Context,
  state: State,
  { integers, work, isFixed }: PlacementCall,
): AsyncGenerator<number, StageEnd, void> {
  if (!model) return { isLast: true };
  const expected = EXPECTED_WORK_PER_NON_ZERO * model.nonZeros;
  yield expected;
  const { constant, unit } = model;
  const [best] = levelsOf(problem, scoreOf(problem, state.best));
  // The program charges even the empty plan a slot.
  const known = state.best.length > 0 ? best : best + problem.alpha;
  // The cutoff admits the incumbent, so a report of infeasibility never has to be trusted. A call on fixed nodes proves
  // nothing, and far above their last solution it would only get lost among poor packings.
  const sought = isFixed && state.placement ? (1 + FIXED_RANGE) * state.placement.value : Infinity;
  const mip = {
    ...model.mipWith(integers, isFixed ? state.placement?.isOpen : undefined),
    objectiveCutoff: (Math.min(best + problem.alpha, sought) - constant) / unit,
  };
  const limited = withWorkPerCall(engine, Math.min(work, worthOf(problem, gapOf(problem, state))), 'returns');
  // A fresh instance, so that the result cannot depend on what was solved before.
  engine.reset();
  const result = await limited.solve(mip, limitsOf(mip, DOUBLINGS));
  const { status, values, objective, message } = result;
  if (status === 'failed') state.engineFailed = message ?? status;
  const [staying] = levelsOf(problem, evaluate(problem, EMPTY_SCHEDULE));
  const bound = provenValue({ mip, constant, unit }, result);
  if (!isFixed) {
    if (isRefuted([known], [bound])) state.engineFailed = FALSE_BOUND;
    else raiseBounds(state, [Math.min(bound, staying)]);
    state.isPlacementHard = status !== 'optimal';
  }
  const value = Math.round(constant + unit * (objective ?? Infinity));
  if (values && (value < best || !state.placement))
    state.placement = { ...model.placementAt(values), value, packings: 0 };
  return { isLast: true, work: Math.max(0, workOf(mip, result) - expected) };
}
