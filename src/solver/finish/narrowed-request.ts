/** A plan may echo other options than its request has: fewer pools, because the checker counts their zones, or more kept nodes. */

import { billedNodes, withKeptNodes } from '../../model/options/node-choice.ts';
import type { ResolvedOptions } from '../../model/options.ts';
import type { Problem } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { requestProblem } from '../auto/request-problem.ts';
import { withTypesOf } from '../core/chosen-types.ts';
import { namedMoves, scheduleIn } from '../core/named-moves.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import type { Outcome } from '../core/strategy.ts';
import { isProved, levelsOf } from '../costs/levels.ts';
import { billOf, moneyUnits, penaltiesIn, unmetIn } from '../costs/money.ts';
import { scoreOf } from '../objective/objective.ts';
import { billedEnd, trafficNodes } from '../objective/traffic-nodes.ts';
import { isFeasible } from '../state/feasibility.ts';

interface Result {
  readonly resolved: ResolvedOptions;
  readonly problem: Problem;
  readonly outcome: Outcome;
}

/** The result in terms of the request under which its schedule is valid. The bound stays that of the whole request. */
export function narrowedIfNeeded(canonical: Snapshot, given: Result): Result {
  const { problem: whole, outcome } = given;
  if (!whole.unopened || !whole.restricted || isFeasible(whole, outcome.schedule)) return given;
  return underOptions(canonical, { ...whole.unopened.narrowed, workLimit: given.resolved.workLimit }, given);
}

/** The result in terms of the request that keeps the nodes which stay for traffic. The plan then echoes them in `keep`. */
export function withTrafficNodes(canonical: Snapshot, given: Result): Result {
  const { problem, resolved, outcome } = given;
  if (trafficNodes(problem, outcome.schedule).length === 0) return given;
  // A kept node could replace a spare one, whose CPU and DaemonSets have been counted.
  const { spare, held } = billedEnd(problem, outcome.schedule);
  const staying = new Set([...spare, ...held].map((node) => problem.nodeNames[node])).intersection(
    new Set(billedNodes(canonical)),
  );
  const kept = underOptions(canonical, withKeptNodes(resolved, staying), given);
  return { ...kept, problem: withTypesOf(kept.problem, kept.outcome.schedule) };
}

function underOptions(canonical: Snapshot, resolved: ResolvedOptions, given: Result): Result {
  const { problem: whole, outcome } = given;
  const listed = requestProblem(canonical, resolved);
  // With `unlisted`, no search of the remaining nodes counts as a proof.
  const problem = { ...listed, unlisted: listed.unlisted ?? new Int32Array(listed.nodes) };
  const schedule = scheduleIn(problem, namedMoves(whole, outcome.schedule)) ?? EMPTY_SCHEDULE;
  const values = levelsOf(problem, scoreOf(problem, schedule));
  const bounds = values.map((_, level) => (level === 0 ? boundIn(problem, given, outcome.bounds[0]) : 0));
  const marginBound = outcome.marginBound && boundIn(problem, given, outcome.marginBound);
  const stoppedBy = outcome.proved ? 'strategy-end' : outcome.stoppedBy;
  return {
    resolved,
    problem,
    outcome: { ...outcome, schedule, bounds, marginBound, stoppedBy, proved: isProved(values, bounds) },
  };
}

/** A bound on the first level of the whole request, in the money units and surcharges of another problem. */
function boundIn(problem: Problem, { problem: whole, outcome }: Result, found: number): number {
  const bound = Math.ceil(found);
  const surcharges = unmetIn(whole, bound) * problem.surcharge;
  // The cost has no bound while another plan might meet more forced goals.
  if (bound < penaltiesIn(whole, scoreOf(whole, outcome.schedule).price)) return surcharges;
  return (
    surcharges +
    Math.max(0, Number(moneyUnits(whole, billOf(whole, bound)) / problem.moneyUnit) - billOf(problem, 0))
  );
}
