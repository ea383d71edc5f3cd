import type { Reserve } from '../../model/problem/reserve-form.ts';
import type { ScheduleRow } from '../schedule.ts';
import { lossOf, type Pod, podsOf, type ReservedProblem, restrictedIn, type Scenario } from './scenarios.ts';
import { type Order, type Run, Simulation } from './simulation.ts';

/** The test of whether a placement keeps the reserve. */

interface Memo {
  readonly start: Simulation;
  /** By lost node; −1 for the scale-up. */
  readonly orders: Map<number, readonly Order[]>;
}

/** In a cluster of so few nodes, one order says little about the next, and more orders are cheap to try. */
const FEW_NODES = 24;
const SHUFFLES = Array.from({ length: 12 }, (_, seed) => seed);

const memos = new WeakMap<Reserve, Memo>();

function memoOf(problem: ReservedProblem): Memo {
  const memo = memos.get(problem.reserve) ?? {
    start: new Simulation(problem, [], problem.reserve.idle),
    orders: new Map(),
  };
  memos.set(problem.reserve, memo);
  return memo;
}

/** A scenario must succeed in each unfavourable order in which it does so before the plan. */
export function requiredOrders(problem: ReservedProblem, scenario: Scenario): readonly Order[] {
  const { lost, pods } = scenario;
  if (pods.length === 1) return ['cautious'];
  const { start, orders } = memoOf(problem);
  if (!orders.has(lost)) {
    const before = lost < 0 ? podsOf(problem).growth : lossOf(problem.reserve, lost, start.residents[lost]);
    const unfavourable: Order[] = [
      'crowding',
      'cautious',
      ...(start.nodes.length <= FEW_NODES ? SHUFFLES : []),
    ];
    orders.set(
      lost,
      unfavourable.filter((order) => start.run(before, order).pending.length === 0),
    );
  }
  const isCrowded = pods.some(restrictedIn(scenario));
  return (orders.get(lost) as readonly Order[]).filter((order) => isCrowded || order === 'cautious');
}

export interface Failure {
  readonly order: Order;
  readonly pending: readonly Pod[];
}

/** The first required order that leaves pods Pending. If none is required, any order will do. */
export function failureOf(simulation: Simulation, scenario: Scenario): Failure | undefined {
  const orders = requiredOrders(simulation.problem, scenario);
  if (orders.length === 0 && successfulRun(simulation, scenario)) return undefined;
  for (const order of orders.length > 0 ? orders : (['tight'] as const)) {
    const { pending } = simulation.run(scenario, order);
    if (pending.length > 0) return { order, pending };
  }
  return undefined;
}

/** A run that binds every pod, if there is one. */
export function successfulRun(simulation: Simulation, scenario: Scenario): Run | undefined {
  for (const order of [
    'cautious',
    'spread',
    'tight',
    ...requiredOrders(simulation.problem, scenario),
  ] as const) {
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
  return simulation.scenarios().every((scenario) => !failureOf(simulation, scenario));
}

/** Whether a plan without moves that keeps these nodes leaves the cluster as it is, which the rule always allows. */
export function isUnchanged({ reserve }: ReservedProblem, spare: readonly number[]): boolean {
  return spare.length >= reserve.idle.length && new Set(spare).isSupersetOf(new Set(reserve.idle));
}
