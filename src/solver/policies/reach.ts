import type { Problem, Schedule } from '../../model/problem.ts';
import { firstSlot } from '../search/fit.ts';
import { type ScheduleState, scheduleStateOf } from '../state/schedule-state.ts';
import { type Lacking, type Missing, PendingMoves, type Wanted } from './pending-moves.ts';

export interface Reached {
  readonly schedule: Schedule;
  /** What is left, sorted by workload and nodes. */
  readonly missing: readonly Missing[];
  /** Work units. */
  readonly work: number;
}

/** Slots that are used at most, and cells of the tables that hold the room in each: a slot costs time and memory. */
const MOST_SLOTS = 200;
const MOST_CELLS = 8_000_000;
const LEAST_SLOTS = 4;

/**
 * The one way from a placement to a plan: every move goes into the first slot in which all rules let it, old copies counted, and
 * what a move makes room for is tried again, until nothing fits any more. Some moves must go before others, and no one
 * order is right for all; so others are tried where something is left, and the one that leaves the least is taken.
 */
export function reach(problem: Problem, wanted: Wanted): Reached {
  const [first, ...others] = ORDERS;
  let best = reachInOrder(problem, wanted, first);
  let work = best.work;
  for (const order of others) {
    if (best.missing.length === 0) break;
    const found = reachInOrder(problem, wanted, order);
    work += found.work;
    if (total(found.missing) < total(best.missing)) best = found;
  }
  return { ...best, work };
}

/** Who goes first: the pending move with the lowest rank, of equal ones the first by workload and node. */
type Order = (problem: Problem, pending: PendingMoves) => (move: Lacking) => number;

const largestFirst: Order = (problem) => {
  const sizes = sizesOf(problem);
  return ({ workload }) => -sizes[workload];
};
const smallestFirst: Order = (problem) => {
  const sizes = sizesOf(problem);
  return ({ workload }) => sizes[workload];
};
/** Who leaves a node where others are to come makes room for them. */
const awaitedFirst: Order = ({ groupNode }, pending) => {
  const coming = new Map<number, number>();
  for (const { node, count } of pending.lacking()) coming.set(node, (coming.get(node) ?? 0) + count);
  return ({ workload }) =>
    -pending.leaving(workload).reduce((sum, group) => sum + (coming.get(groupNode[group]) ?? 0), 0);
};
const ORDERS: readonly [Order, ...Order[]] = [awaitedFirst, largestFirst, smallestFirst];

function reachInOrder(problem: Problem, wanted: Wanted, order: Order): Reached {
  const draft = scheduleStateOf(problem, [], slotsOf(problem));
  const pending = new PendingMoves(problem, wanted);
  for (let isMoving = draft.slots > 0; isMoving; ) {
    isMoving = false;
    const rankOf = order(problem, pending);
    const ranked = pending.lacking().map((move) => ({ move, rank: rankOf(move) }));
    for (const { move } of ranked.sort((a, b) => a.rank - b.rank))
      while (move.count > 0 && sendOne(draft, pending, move)) isMoving = true;
  }
  const work = Math.ceil(draft.evaluations + draft.changes * 1.5 + draft.asked);
  return { schedule: draft.schedule(), missing: pending.missing(), work };
}

/** Moves the replica that can go first, of equal ones one in the same location. @returns whether there is any */
function sendOne(draft: ScheduleState, pending: PendingMoves, move: Lacking): boolean {
  const { location, groupNode } = draft.problem;
  let best: { group: number; slot: number; isNear: boolean } | undefined;
  for (const group of pending.leaving(move.workload)) {
    if (draft.left[group] === 0) continue;
    const slot = firstSlot(draft, group, move.node, best?.slot);
    if (slot === 0) continue;
    const isNear = location[groupNode[group]] === location[move.node];
    if (best && slot === best.slot && (best.isNear || !isNear)) continue;
    best = { group, slot, isNear };
  }
  if (!best) return false;
  draft.move(best.group, move.node, best.slot, 1);
  pending.done(move, best.group);
  return true;
}

function slotsOf({ nodes, resources, maxSlots }: Problem): number {
  const affordable = Math.floor(MOST_CELLS / Math.max(1, nodes * resources));
  return Math.min(maxSlots, MOST_SLOTS, Math.max(LEAST_SLOTS, affordable));
}

/** The largest share that a replica takes of all there is of a resource, [workload]. */
function sizesOf({ workloads, resources, demand, capacity }: Problem): Float64Array {
  const sums = new Float64Array(resources);
  for (const [cell, amount] of capacity.entries()) sums[cell % resources] += amount;
  return new Float64Array(workloads).map((_, workload) =>
    sums.reduce(
      (most, sum, k) => (sum > 0 ? Math.max(most, demand[workload * resources + k] / sum) : most),
      0,
    ),
  );
}

function total(missing: readonly Missing[]): number {
  return missing.reduce((sum, { count }) => sum + count, 0);
}
