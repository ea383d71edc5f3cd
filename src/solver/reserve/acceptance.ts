import type { Reserve } from '../../model/problem/reserve-form.ts';
import type { ScheduleRow } from '../schedule.ts';
import { lossOf, podsOf, type ReservedProblem, type Scenario } from './scenarios.ts';
import { type Order, type Run, Simulation } from './simulation.ts';

/** The test of whether a placement keeps the reserve. */

interface Memo {
  readonly start: Simulation;
  /** By lost node; −1 for the scale-up. */
  readonly orders: Map<number, readonly Order[]>;
}

const memos = new WeakMap<Reserve, Memo>();

function memoOf(problem: ReservedProblem): Memo {
  const memo = memos.get(problem.reserve) ?? {
    start: new Simulation(problem, [], problem.reserve.idle),
    orders: new Map(),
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
  if (rows.length === 0 && isUnchanged(problem, spare)) return true;
  const simulation = new Simulation(problem, rows, spare);
  return simulation.scenarios().every((scenario) => successfulRun(simulation, scenario));
}

/** Whether a plan without moves that keeps these nodes leaves the cluster as it is, which the rule always allows. */
export function isUnchanged({ reserve }: ReservedProblem, spare: readonly number[]): boolean {
  return spare.length >= reserve.idle.length && new Set(spare).isSupersetOf(new Set(reserve.idle));
}
