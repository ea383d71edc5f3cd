/** The order in which `makeRoom` prefers layouts, and nodes for one pod. */
import { maxBigint } from '../../model/decimal.ts';
import type { PendingPods } from '../../model/problem/room-form.ts';
import { byLevels } from '../core/order.ts';
import type { Layout } from './layout.ts';

export function isLess(a: readonly number[], b: readonly number[]): boolean {
  return byLevels(a, b) < 0;
}

/**
 * What a layout adds to today's costs, in 10⁻¹² of the currency per hour. Traffic and communication count only if they
 * rise, because a plan that makes room is not asked to save.
 * @returns `calls` is the part of `cost` that calls cause. `communication` is a level of the lexicographic objective.
 */
export function addedCosts({
  problem,
  calls,
  state,
  openedPrice,
}: Layout): Record<'cost' | 'calls' | 'communication', bigint> {
  const { charges, bytes } = calls.total;
  const delay = maxBigint(0n, calls.priceOf(bytes));
  const communication = problem.objective === 'weighted' ? 0n : delay;
  const ofCalls = maxBigint(0n, charges) + delay - communication;
  const cost = BigInt(openedPrice + problem.alpha * state.moves) * problem.moneyUnit + ofCalls;
  return { cost, calls: ofCalls, communication };
}

/** Minus the pods placed, of each priority and above. */
export function placedLevels(layout: Layout, priorities: readonly number[]): number[] {
  const { places } = layout;
  layout.evaluations += (priorities.length * places.length) >> 2;
  return priorities.map((least) => places.reduce((sum, { pod }) => sum - Number(pod.priority >= least), 0));
}

/** The levels of the objective after the pods: the cost in money units, communication, and moves. */
export function costLevels(layout: Layout): number[] {
  const { problem, state, openedPrice } = layout;
  const { calls, communication } = addedCosts(layout);
  const cost = openedPrice + problem.alpha * state.moves + Number(calls) / Number(problem.moneyUnit);
  return [cost, Number(communication), state.moves];
}

/** Among layouts with the same objective: cheap calls, packed GPUs, spread replicas, short calls, an even spread, and cheap idle nodes. */
export function tieLevels(layout: Layout): number[] {
  const { calls, spread, places, room, free } = layout;
  const { total } = calls;
  // The sum of the squares of idle GPUs is highest where they lie together.
  let packed = 0;
  for (const k of new Set(room.pending.map(({ gpu }) => gpu)))
    for (let node = 0; k >= 0 && node < room.unbilled.length; node++)
      if (!layout.opens(node)) packed += free[node * room.resources + k] ** 2;
  const besideGpus = places.filter(({ pod, node }) => isBesideGpus(layout, pod, node)).length;
  const idle = [...new Set(places.map(({ node }) => node))].reduce(
    (sum, node) => sum + idlePrice(layout, node),
    0,
  );
  layout.evaluations += 40 + places.length + room.pending.length;
  return [calls.moneyOf(total), -packed, spread.excess, Number(total.delay), besideGpus, spread.pairs, idle];
}

/** For a pod without a place: how each node would change the cost of calls, and then the later levels of `tieLevels`. */
export function nodeLevels(layout: Layout, pod: PendingPods): (node: number) => number[] {
  if (pod.isSurge) return () => [0];
  const { calls, spread, room, free, problem } = layout;
  const trial = calls.trials(pod.workload);
  return (node) => {
    const [total, { excess, pairs }] = [trial(node), spread.added(pod.workload, node)];
    const communication = problem.objective === 'weighted' ? 0 : Number(calls.priceOf(total.bytes));
    const idle = pod.gpu < 0 ? 0 : free[node * room.resources + pod.gpu];
    layout.evaluations += 20;
    return [
      calls.moneyOf(total),
      communication,
      idle,
      excess,
      Number(total.delay),
      Number(isBesideGpus(layout, pod, node)),
      pairs,
      layout.isUsed(node) ? 0 : idlePrice(layout, node),
    ];
  };
}

/** An empty node that is billed anyway adds nothing to the bill, but its owner could still give it up. */
export function idlePrice({ problem, room, state }: Layout, node: number): number {
  return state.hosted[node] > 0 || room.unbilled[node] ? 0 : problem.bill[node];
}

/** A pod without a GPU may take the CPU that an idle GPU needs. */
function isBesideGpus({ room }: Layout, { gpu }: PendingPods, node: number): boolean {
  return gpu < 0 && (room.gpuHeadroom?.gpus[node] ?? 0) > 0;
}
