import type { Options } from '../model/options.ts';
import type { Plan } from '../model/plan.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { heuristic } from './heuristic/heuristic.ts';
import type { Engine } from './highs.ts';
import { trivialBounds } from './levels.ts';
import { decodeRun, encodeRun } from './run-state.ts';
import { isOver, nextStep, outcomeOf, type Run, runStrategy, SHORT_STEP } from './run-strategy.ts';
import { checked, draft, inTurn, type Prepared, prepare, type Solution } from './solve.ts';

/** Groups above which the default strategy has a plan sooner than the heuristic. */
const MANY_GROUPS = 5000;

/** Where a question that is solved step by step stands. */
export interface SolvedStep {
  /** For the step after this one: bytes to be stored. */
  state: Uint8Array<ArrayBuffer>;
  /** Whether the solution is the answer to the question, byte for byte that of `solve`. */
  isOver: boolean;
  /** The strategy whose step it was. */
  strategy: string;
  /** Work units of all steps so far. */
  work: number;
  /** The best plan so far; undefined while it and its bounds are those of the step before. */
  solution: Solution | undefined;
}

/**
 * One step of `solve`. The first asks the heuristic, so that there soon is a plan, unless its answer is the whole answer;
 * the others are the steps of the strategy itself.
 *
 * @param before state of the step before, by the same version of the solver
 * @param units undefined for a step as `solve` takes it; 1 for a single iteration: the plan is as good, but the work that it
 * counts may differ
 */
export function solveStep(
  question: { snapshot: Snapshot; options: Options },
  engine: Engine,
  solverVersion: string,
  before?: Uint8Array,
  units?: number,
): Promise<SolvedStep> {
  const { snapshot, options } = question;
  return inTurn(async () => {
    const { plan, resolved, asked, ...step } = await unchecked(
      await prepare(snapshot, options, solverVersion),
      engine,
      before && decodeRun(before),
      units,
    );
    return { ...step, solution: plan && checked(snapshot, resolved, asked, plan) };
  });
}

async function unchecked(asked: Prepared, engine: Engine, before?: Run, units?: number) {
  const { problem, resolved, strategy } = asked;
  const { workLimit } = resolved;
  const isSoonerAlone = strategy.pausesAnywhere && problem.groups > MANY_GROUPS;
  if (!before && strategy !== heuristic && !strategy.breaksRules && !isSoonerAlone) {
    const { plan, run } = await firstPlan(asked, engine);
    return {
      ...{ state: encodeRun(run), isOver: false, work: 0, plan },
      ...{ strategy: heuristic.name, resolved, asked: strategy },
    };
  }
  // Such a strategy has no iterations: it would take a step for every unit.
  const size = units === 1 && strategy.pausesAnywhere ? SHORT_STEP : units;
  const run = await nextStep(problem, strategy, workLimit, engine, before, size);
  const over = isOver(run, workLimit);
  const isNews = over || !before || !isSame(run.best, before.best) || !isSame(run.bounds, before.bounds);
  const plan: Plan | undefined = isNews ? draft(asked, outcomeOf(strategy, run, !over)) : undefined;
  return {
    ...{ state: encodeRun(run), isOver: over, work: run.work, plan },
    ...{ strategy: strategy.name, resolved, asked: strategy },
  };
}

/** The heuristic's plan, and the strategy's run before its first step. */
async function firstPlan(asked: Prepared, engine: Engine): Promise<{ plan: Plan; run: Run }> {
  const { problem, resolved, strategy } = asked;
  const found = await runStrategy(problem, heuristic, resolved.workLimit, engine);
  const run: Run = {
    state: strategy.start(problem),
    best: found.schedule,
    bounds: trivialBounds(problem),
    proved: false,
    done: false,
    binding: [],
    work: 0,
  };
  const stoppedBy = found.proved ? 'proof' : 'stopped';
  return { plan: draft(asked, { ...found, stoppedBy }), run };
}

function isSame(a: ArrayLike<number>, b: ArrayLike<number>): boolean {
  return a.length === b.length && Array.prototype.every.call(a, (value, i) => value === b[i]);
}
