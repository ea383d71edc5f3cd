/** The checker counts the zones of all pools that a plan echoes. So a plan that needs it echoes fewer. */
import type { ResolvedOptions } from '../../model/options.ts';
import type { Problem } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { requestProblem } from '../auto/request-problem.ts';
import { namedMoves, scheduleIn } from '../core/named-moves.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import type { Outcome } from '../core/strategy.ts';
import { isProved, levelsOf } from '../costs/levels.ts';
import { billOf, moneyUnits, penaltiesIn, unmetIn } from '../costs/money.ts';
import { scoreOf } from '../objective/objective.ts';
import { isFeasible } from '../state/feasibility.ts';

interface Result {
  readonly resolved: ResolvedOptions;
  readonly problem: Problem;
  readonly outcome: Outcome;
}

/** The result in terms of the request under which its schedule is valid. The bound stays that of the whole request. */
export function narrowedIfNeeded(canonical: Snapshot, given: Result): Result {
  const { problem: whole, outcome } = given;
  if (!whole.unopened || !whole.lesser || isFeasible(whole, outcome.schedule)) return given;
  const resolved = { ...whole.unopened.narrowed, workLimit: given.resolved.workLimit };
  const listed = requestProblem(canonical, resolved);
  // With `unlisted`, no search of the remaining nodes counts as a proof.
  const problem = { ...listed, unlisted: listed.unlisted ?? new Int32Array(listed.nodes) };
  const schedule = scheduleIn(problem, namedMoves(whole, outcome.schedule)) ?? EMPTY_SCHEDULE;
  const values = levelsOf(problem, scoreOf(problem, schedule));
  const bounds = values.map((_, level) => (level === 0 ? boundIn(problem, given) : 0));
  const stoppedBy = outcome.proved ? 'strategy-end' : outcome.stoppedBy;
  return {
    resolved,
    problem,
    outcome: { ...outcome, schedule, bounds, stoppedBy, proved: isProved(values, bounds) },
  };
}

/** The first bound of the whole request, in the money units and surcharges of another problem. */
function boundIn(problem: Problem, { problem: whole, outcome }: Result): number {
  const bound = Math.ceil(outcome.bounds[0]);
  const surcharges = unmetIn(whole, bound) * problem.surcharge;
  // The cost has no bound while another plan might meet more demands.
  if (bound < penaltiesIn(whole, scoreOf(whole, outcome.schedule).price)) return surcharges;
  return (
    surcharges + Number(moneyUnits(whole, billOf(whole, bound)) / problem.moneyUnit) - billOf(problem, 0)
  );
}
