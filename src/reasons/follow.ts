/** Solves a relaxed request as `solve` would: with its own strategy and objective, and through the checker. */

import { money } from '../model/decimal.ts';
import { totalOf } from '../model/plan/statement.ts';
import type { Problem } from '../model/problem.ts';
import type { PlanRequest } from '../model/read-request.ts';
import { checked } from '../solver/checked.ts';
import { type Engine, Interrupted } from '../solver/core/highs.ts';
import { type Prepared, prepare } from '../solver/prepare.ts';
import { isOver, nextStep, outcomeOf, type Run, SHORT_STEP, STEP } from '../solver/run/run-strategy.ts';
import { draft } from '../solver/solve.ts';
import { chargesOf } from './bill.ts';

export interface Followed {
  /** The least that the request's plan saves, in 10⁻¹² of the currency per hour. */
  readonly saves: bigint;
  readonly isOptimal: boolean;
}

interface Budget {
  /** @param isAhead whether the search has a lower bill already */
  left(isAhead: boolean): number;
  spend(work: number): void;
}

/** Preparing a whole request, with its canonical form, digests and greedy plan, takes as long as this many translations. */
const TRANSLATIONS_PER_REQUEST = 8;

const NO_GAIN: Followed = { saves: 0n, isOptimal: false };

/** @returns the saving against `bill`, or undefined if the work ran out before one was certain */
export async function follow(
  { snapshot, options }: PlanRequest,
  bill: bigint,
  engine: Engine,
  budget: Budget,
): Promise<Followed | undefined> {
  const prepared = await prepare(snapshot, { ...options, savingCurve: false }, 'relaxation');
  const { problem, resolved, strategy } = prepared;
  budget.spend(TRANSLATIONS_PER_REQUEST * translationWork(problem));
  const isAhead = ({ best }: Run): boolean => totalOf(chargesOf({ problem, schedule: best })) < bill;
  const run = await search(prepared, engine, budget, isAhead);
  if (!run || !isAhead(run)) return run && NO_GAIN;
  // The phase `balance` changes no bill, and stays short when no work is left for it.
  const spent = { ...resolved, workLimit: run.work };
  const drafted = draft({ ...prepared, resolved: spent }, outcomeOf(strategy, run));
  const { plan } = checked(snapshot, spent, strategy, drafted);
  if (plan.violations?.length) return NO_GAIN;
  if (run.proved || isOver(run, resolved.workLimit))
    return { saves: bill - money(plan.bill.after), isOptimal: plan.status === 'optimal' };
  // A longer search may trade some of the saving for fewer moves, but its bill stays below this objective.
  const level = plan.objective.levels.find(({ name, value, bound }) => name !== 'unmet' || value !== bound);
  const saves = level && ['weighted', 'price'].includes(level.name) ? bill - money(level.value) : 0n;
  return saves > 0n ? { saves, isOptimal: false } : undefined;
}

async function search(
  { problem, strategy, resolved: { workLimit } }: Prepared,
  engine: Engine,
  budget: Budget,
  isAhead: (run: Run) => boolean,
): Promise<Run | undefined> {
  const step = strategy.pausesAnywhere ? SHORT_STEP : STEP;
  let run: Run | undefined;
  try {
    for (let left = budget.left(false); left > 0; left = budget.left(isAhead(run))) {
      const before = run?.work ?? 0;
      run = await nextStep(problem, strategy, workLimit, engine, run, Math.min(step, left));
      budget.spend(run.work - before);
      if (isOver(run, workLimit)) break;
    }
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
  }
  return run;
}

/** Translating a snapshot counts as work, or the limit would not bound the time on a large one. */
export function translationWork({ nodes, groups, workloads, resources }: Problem): number {
  return 100 + nodes * resources + groups * 2 + Math.ceil((nodes * workloads) / 50);
}
