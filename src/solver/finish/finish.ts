/** What happens between a strategy's last step and its plan: the rules that strategies ignore, and the phase `balance`. */

import type { ResolvedOptions } from '../../model/options.ts';
import type { Warning } from '../../model/plan.ts';
import type { Problem } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { complete } from '../../model/values/steps.ts';
import { earlierMovesIn } from '../auto/resume.ts';
import { BalancePhase, type BalanceState } from '../balance/balance.ts';
import { withTypesOf } from '../core/chosen-types.ts';
import type { Outcome, Strategy } from '../core/strategy.ts';
import { completed } from '../make-room/complete.ts';
import { withheldWarning, worthwhile } from '../objective/minimum-saving.ts';
import { isWithinGap } from '../objective/within-gap.ts';
import { asRelaxed, crossesAlike } from '../relaxation/relaxed-request.ts';
import { provesOwnCost, SHORT_STEP } from '../run/run-strategy.ts';
import { narrowedIfNeeded } from './narrowed-request.ts';
import { programNotes, shortfallWarnings } from './shortfall.ts';
import { withinTrafficRules } from './traffic-rules.ts';

/** All that a plan is written from. */
export interface Finished {
  /** Without the borders that the plan crosses, and with the warnings of what was relaxed. */
  readonly canonical: Snapshot;
  readonly problem: Problem;
  readonly outcome: Outcome;
  readonly warnings: readonly Warning[];
  readonly belowMinimumSaving: boolean;
  /** The options that the plan echoes, if they have fewer pools or more exceptions than the request. */
  readonly narrowed?: ResolvedOptions;
}

export class Finish {
  readonly balance: BalancePhase;
  readonly #unbalanced: Finished;
  readonly #workLimit: number;
  readonly #strict: Problem;

  constructor(
    request: { canonical: Snapshot; resolved: ResolvedOptions; problem: Problem; strategy?: Strategy },
    found: Outcome,
  ) {
    const { strategy } = request;
    const { canonical, ...relaxed } = asRelaxed(request, found);
    this.#strict = request.problem;
    const {
      resolved,
      problem: whole,
      outcome: given,
    } = narrowedIfNeeded(canonical, {
      ...relaxed,
      outcome: found,
    });
    const problem = withTypesOf(whole, given.schedule);
    const run = atLimit(given, resolved);
    const isClose =
      given.stoppedBy === 'strategy-end' && !strategy?.ownCost && isWithinGap(whole, run.schedule, run);
    const { outcome, withheld } = worthwhile(
      problem,
      resolved,
      withinTrafficRules(
        problem,
        completed(problem, resolved, isClose ? { ...given, stoppedBy: 'gap' } : run),
      ),
    );
    const isOpen = outcome.proved && strategy && !provesOwnCost(whole, strategy, outcome.schedule);
    this.#unbalanced = {
      canonical,
      problem,
      ...(resolved !== request.resolved && { narrowed: resolved }),
      outcome: isOpen
        ? { ...outcome, proved: false, stoppedBy: run.proved ? 'strategy-end' : run.stoppedBy }
        : outcome,
      belowMinimumSaving: withheld !== undefined,
      warnings: [
        ...(withheld ? [withheldWarning(withheld)] : []),
        ...shortfallWarnings(problem, resolved, run),
        ...programNotes(run),
      ],
    };
    // The work of a stopped job is the limit that reproduces its plan.
    this.#workLimit = given.stoppedBy === 'stopped' ? given.work : resolved.workLimit;
    // The earlier plan was balanced already, and its moves are to stay.
    const isFixed = earlierMovesIn(problem, outcome.schedule);
    this.balance = new BalancePhase(problem, canonical, resolved, outcome, isFixed);
  }

  /** The result in a state of the phase. By default, the phase first runs to its end. */
  result(state: BalanceState = complete(this.balance.run())): Finished {
    const { best, kept, work, isDone } = state;
    this.balance.restoreSpares(state);
    const { outcome } = this.#unbalanced;
    const balanced = isDone ? best : (kept?.schedule ?? best);
    // No replica crosses a border for balance.
    const schedule = crossesAlike(this.#strict, balanced, outcome.schedule) ? balanced : outcome.schedule;
    const stoppedBy = isDone || outcome.proved ? outcome.stoppedBy : 'stopped';
    return { ...this.#unbalanced, outcome: { ...outcome, schedule, stoppedBy, work: this.#workAfter(work) } };
  }

  /**
   * Runs the phase, and pauses as often as a watched search does. A short phase cannot be stopped.
   * @param shouldStop gets the work units of the whole run
   * @returns undefined if it was stopped
   */
  async watched(shouldStop: (work: number) => Promise<boolean> | undefined): Promise<Finished | undefined> {
    if (this.balance.isShort) return this.result();
    const task = this.balance.run();
    for (let [spent, pause] = [0, SHORT_STEP]; ;) {
      const next = task.next();
      if (next.done) return this.result(next.value);
      spent += next.value;
      if (spent < pause) continue;
      if (await shouldStop(this.#workAfter(spent))) return undefined;
      pause += SHORT_STEP;
    }
  }

  /** Like the greedy first plan, a short phase runs under any limit, and is charged only up to it. */
  #workAfter(units: number): number {
    const { work } = this.#unbalanced.outcome;
    return Math.max(work, Math.min(this.#workLimit, work + Math.ceil(units)));
  }
}

/** A pipeline that ends just at the work limit has none left for `balance`, so the limit is what stopped it. */
function atLimit(run: Outcome, { strategy, workLimit }: ResolvedOptions): Outcome {
  return strategy === 'auto' && run.stoppedBy === 'strategy-end' && run.work >= workLimit
    ? { ...run, stoppedBy: 'work-limit', binding: [...run.binding, 'workLimit'] }
    : run;
}
