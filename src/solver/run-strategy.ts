import type { Problem } from '../model/problem.ts';
import type { Engine } from './highs.ts';
import { better, evaluate, isProved, levelsOf, trivialBounds } from './levels.ts';
import { boundsWithReserve, scoreOf, withinReserve } from './reserve/acceptance.ts';
import { EMPTY_SCHEDULE } from './schedule.ts';
import type { Outcome, StepResult, Strategy } from './strategy.ts';

/** Work units per step. The sequence of iterations does not depend on it, only how often the work limit is looked at. */
export const STEP = 1_000_000;
/** The same for a strategy that pauses anywhere, while its progress is watched or its steps have been killed. */
export const SHORT_STEP = 150_000;

/** A strategy's run between two steps: plain data, so that it can go on elsewhere (`run-state.ts`). */
export interface Run extends StepResult {
  /** Work units of all steps so far. `engineFailed` is what HiGHS said the first time. */
  work: number;
}

export interface Ended extends Outcome {
  /** Set when the caller ended the run before its limit. */
  isInterrupted?: true;
  /** What HiGHS said when it failed and the strategy went on without it. */
  engineFailed?: string;
}

/**
 * Lets a strategy work until it is done or has spent its work units; the last iteration may exceed them.
 * @param shouldStop asked between steps. A run that it ends is the run whose limit is the work spent so far.
 */
export async function runStrategy(
  problem: Problem,
  strategy: Strategy,
  workLimit: number,
  engine: Engine,
  shouldStop?: (run: Run) => Promise<boolean>,
): Promise<Ended> {
  const units = shouldStop && strategy.pausesAnywhere ? SHORT_STEP : STEP;
  let run = await nextStep(problem, strategy, workLimit, engine, undefined, units);
  while (!isOver(run, workLimit) && !(await shouldStop?.(run)))
    run = await nextStep(problem, strategy, workLimit, engine, run, units);
  return { ...outcomeOf(strategy, run), ...(!isOver(run, workLimit) && { isInterrupted: true }) };
}

/**
 * The first step, or the one after `before`. Where steps end decides what work is counted, so that a run which is to give
 * the same bytes takes the steps of `runStrategy`.
 *
 * @param units of this step at most, but for its last iteration
 */
export async function nextStep(
  problem: Problem,
  strategy: Strategy,
  workLimit: number,
  engine: Engine,
  before?: Run,
  units = STEP,
): Promise<Run> {
  if (Math.min(problem.movableReplicas, problem.maxMoves, problem.maxSlots) === 0)
    return { ...underReserve(problem, nothingMayMove(problem)), work: 0 };
  const spent = before?.work ?? 0;
  const state = before?.state ?? strategy.start(problem);
  const found = await strategy.step(problem, state, Math.min(units, workLimit - spent), engine, workLimit);
  const step = strategy.keepsReserve || strategy.breaksRules ? found : underReserve(problem, found, before);
  const engineFailed = before?.engineFailed ?? step.engineFailed;
  return { ...step, work: spent + step.work, ...(engineFailed !== undefined && { engineFailed }) };
}

/** Cuts the plan of a strategy that ignores the reserve down to a part that keeps it. */
function underReserve(problem: Problem, step: StepResult, before?: Run): StepResult {
  if (!problem.reserve) return step;
  const part = withinReserve(problem, step.best);
  const isWorse =
    part !== step.best && before && better(problem, scoreOf(problem, before.best), scoreOf(problem, part));
  const best = isWorse ? before.best : part;
  const bounds = boundsWithReserve(problem, step);
  const proved = isProved(levelsOf(problem, scoreOf(problem, best)), bounds);
  return { ...step, best, bounds, proved };
}

export function isOver({ done, work }: Run, workLimit: number): boolean {
  return done || work >= workLimit;
}

/** @param isStopped whether the run ends here although it has work left */
export function outcomeOf(
  { name, mode, breaksRules }: Strategy,
  { best, missing, bounds, proved, binding, done, work, engineFailed }: Run,
  isStopped = false,
): Ended {
  const stoppedBy = proved ? 'proof' : done ? 'strategy-end' : isStopped ? 'stopped' : 'work-limit';
  return {
    strategy: name,
    schedule: best,
    missing,
    mode,
    breaksRules,
    bounds,
    proved,
    stoppedBy,
    binding: stoppedBy === 'work-limit' ? [...binding, 'workLimit'] : binding,
    work,
    ...(engineFailed !== undefined && { engineFailed }),
  };
}

/** There is one plan only: to stay. */
function nothingMayMove(problem: Problem): Run {
  const value = levelsOf(problem, evaluate(problem, EMPTY_SCHEDULE));
  const binding =
    problem.movableReplicas === 0 || isProved(value, trivialBounds(problem)) ? [] : limitsOfNone(problem);
  return {
    state: new Uint8Array(0),
    best: EMPTY_SCHEDULE,
    bounds: value,
    proved: true,
    done: true,
    binding,
    work: 0,
  };
}

function limitsOfNone({ maxMoves, maxSlots }: Problem): string[] {
  return [...(maxMoves === 0 ? ['maxMoves'] : []), ...(maxSlots === 0 ? ['maxSlots'] : [])];
}
