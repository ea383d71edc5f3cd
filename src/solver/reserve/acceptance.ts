import type { Reserve } from '../../model/problem/reserve-form.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { better, evaluate, type Score, trivialBounds } from '../levels.ts';
import { EMPTY_SCHEDULE, rowsOf, type ScheduleRow, toSchedule } from '../schedule.ts';
import { savingCurve } from '../state/curve.ts';
import type { StepResult } from '../strategy.ts';
import { hasReserve, lossOf, podsOf, type ReservedProblem, type Scenario } from './scenarios.ts';
import { type Order, type Run, Simulation } from './simulation.ts';

/** Which schedules keep the reserve, and what the empty nodes cost that they need for it. */

interface Memo {
  readonly start: Simulation;
  /** By lost node; −1 for the scale-up. */
  readonly orders: Map<number, readonly Order[]>;
  readonly spare: WeakMap<Schedule, readonly number[] | undefined>;
}

const memos = new WeakMap<Reserve, Memo>();
/** Tests of a whole placement spent on finding spare nodes that it can do without. */
const MOST_TESTS = 24;

function memoOf(problem: ReservedProblem): Memo {
  const memo = memos.get(problem.reserve) ?? {
    start: new Simulation(problem, [], problem.reserve.idle),
    orders: new Map(),
    spare: new WeakMap(),
  };
  memos.set(problem.reserve, memo);
  return memo;
}

/** A scenario must succeed in the cautious order if it does so before the plan. Otherwise any order will do. */
export function ordersFor(problem: ReservedProblem, { lost, pods }: Scenario): readonly Order[] {
  if (pods.length === 1) return ['cautious'];
  const { start, orders } = memoOf(problem);
  if (!orders.has(lost)) {
    const before = lost < 0 ? podsOf(problem).growth : lossOf(problem.reserve, lost, start.residents[lost]);
    const isSafe = start.run(before, 'cautious').pending.length === 0;
    orders.set(lost, isSafe ? ['cautious'] : ['tight', 'spread', 'cautious']);
  }
  return orders.get(lost) as readonly Order[];
}

/** A run that binds every pod, if there is one. */
export function successfulRun(simulation: Simulation, scenario: Scenario): Run | undefined {
  for (const order of ordersFor(simulation.problem, scenario)) {
    const run = simulation.run(scenario, order);
    if (run.pending.length === 0) return run;
  }
  return undefined;
}

export function keepsReserve(
  problem: ReservedProblem,
  rows: readonly ScheduleRow[],
  spare: readonly number[],
): boolean {
  if (rows.length === 0 && spare.length === problem.reserve.idle.length) return true;
  const simulation = new Simulation(problem, rows, spare);
  return simulation.scenarios().every((scenario) => successfulRun(simulation, scenario));
}

/** The idle nodes that a schedule needs for its reserve, sorted. Undefined if it breaks the reserve even with all. */
export function spareNodes(problem: Problem, schedule: Schedule): readonly number[] | undefined {
  if (!hasReserve(problem)) return [];
  const { spare } = memoOf(problem);
  if (!spare.has(schedule)) spare.set(schedule, fewestSpare(problem, [...rowsOf(schedule)]));
  return spare.get(schedule);
}

function fewestSpare(problem: ReservedProblem, rows: readonly ScheduleRow[]): number[] | undefined {
  if (keepsReserve(problem, rows, [])) return [];
  const filled = new Set(rows.map(([, target]) => target));
  let spare = problem.reserve.idle
    .filter((node) => !filled.has(node))
    .sort((a, b) => problem.price[b] - problem.price[a] || b - a);
  if (spare.length === 0 || !keepsReserve(problem, rows, spare)) return undefined;
  // Drops the most expensive nodes first, in ever smaller batches.
  let [batch, at] = [Math.ceil(spare.length / 2), 0];
  for (let tests = 0; at < spare.length && tests < MOST_TESTS + Math.log2(problem.nodes) * 4; tests++) {
    const fewer = spare.toSpliced(at, batch);
    if (fewer.length > 0 && keepsReserve(problem, rows, fewer)) spare = fewer;
    else if (batch > 1) batch = Math.ceil(batch / 2);
    else [batch, at] = [Math.ceil((spare.length - at - 1) / 2), at + 1];
  }
  return spare.sort((a, b) => a - b);
}

/** `evaluate` with the price of the spare nodes. The price is infinite if the schedule breaks the reserve. */
export function scoreOf(problem: Problem, schedule: Schedule): Score {
  const spare = spareNodes(problem, schedule);
  const score = evaluate(problem, schedule, spare);
  return spare ? score : { ...score, price: Number.POSITIVE_INFINITY };
}

/** The schedule if it keeps the reserve. Otherwise a part of it that does, which may be empty. */
export function withinReserve(problem: Problem, schedule: Schedule): Schedule {
  if (spareNodes(problem, schedule)) return schedule;
  const { rows, points } = savingCurve(problem, schedule, evaluate(problem, schedule).slots);
  let best = EMPTY_SCHEDULE;
  for (let [low, high] = [1, points.length - 1]; low <= high; ) {
    const middle = (low + high) >> 1;
    const part = toSchedule(rows.slice(0, points[middle].length));
    if (better(problem, scoreOf(problem, part), scoreOf(problem, best))) best = part;
    if (spareNodes(problem, part)) low = middle + 1;
    else high = middle - 1;
  }
  return best;
}

/**
 * The bounds of a strategy that ignores the reserve. Its first level is a relaxation. The later ones are about plans that
 * are best in the first, so they hold only if its optimum keeps the reserve for free.
 */
export function boundsWithReserve(
  problem: Problem,
  { best, bounds, proved }: Pick<StepResult, 'best' | 'bounds' | 'proved'>,
): number[] {
  if (!problem.reserve || bounds.length === 1 || (proved && spareNodes(problem, best)?.length === 0))
    return bounds;
  return [bounds[0], ...trivialBounds(problem).slice(1)];
}

/** The problem in which the spare nodes are paid for throughout, like those that the options keep. */
export function withSpareKept(problem: Problem, spare: readonly number[]): Problem {
  if (spare.length === 0) return problem;
  const [kept, price] = [problem.kept.slice(), problem.price.slice()];
  for (const node of spare) [kept[node], price[node]] = [1, 0];
  return { ...problem, kept, price };
}
