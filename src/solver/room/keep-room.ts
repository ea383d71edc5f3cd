/** The option `keepRoom`: places for the pending pods that fit after a schedule, on nodes that are billed anyway or today. */

import type { PendingPods } from '../../model/problem/room-form.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { perObject } from '../../model/values/memoized.ts';
import { NodeBill } from '../bill/node-bill.ts';
import { RoomBounds } from './bounds.ts';
import { type Gang, gangsOf, placeGangs } from './gangs.ts';
import { hasRoom, Layout, type Place, type RoomProblem } from './layout.ts';
import { regroup } from './regroup.ts';

/** The sizes of nodes that are tried as the first to hold, since one large node can cost less than several small ones. */
const MOST_FIRST_NODES = 4;

/** A search asks for the places after many schedules, so each gets little work. */
const REGROUPING = { patience: 60, work: 10_000 };

interface Waiting {
  readonly bounds: RoomBounds;
  readonly gangs: readonly Gang[];
  /** What one such pod will cost once it runs: its share of the node on which that is least, in money units per hour. */
  readonly prices: ReadonlyMap<PendingPods, number>;
}

export function keepsRoom(problem: Problem): problem is RoomProblem {
  return hasRoom(problem) && !problem.room.isGoal && problem.room.pending.length > 0;
}

export const waitingIn = perObject((problem: RoomProblem): Waiting => {
  const bounds = new RoomBounds(problem);
  const { resources, resourceNames, capacity } = problem.room;
  const priceOn = (pod: PendingPods, node: number): number => {
    if (!pod.allowed[node]) return Infinity;
    let share = 0;
    for (let k = 0; k < resourceNames.length; k++)
      share = Math.max(share, bounds.amountOf(pod, k) / capacity[node * resources + k] || 0);
    return share <= 1 ? Math.floor(share * problem.bill[node]) : Infinity;
  };
  const priceOf = (pod: PendingPods): number => {
    const least = problem.bill.reduce((price, _, node) => Math.min(price, priceOn(pod, node)), Infinity);
    return Number.isFinite(least) ? least : 0;
  };
  const prices = new Map(bounds.placeable.map((pod) => [pod, priceOf(pod)]));
  return { bounds, gangs: gangsOf(bounds, -1), prices };
});

/** Pending pods take nodes that stay, then those that add least to the bill, and the reserve's spare nodes last. */
export function keepRoom(
  problem: RoomProblem,
  schedule: Schedule,
  spare: readonly number[],
): { places: Place[]; work: number } {
  const layout = Layout.of(problem, schedule);
  const mark = layout.changes.length;
  const nodes = [...problem.nodeNames.keys()];
  const isPaid = (node: number): boolean => layout.isUsed(node) || spare.includes(node);
  const billNow = (): NodeBill => new NodeBill(problem, nodes.map(isPaid).map(Number));
  const bill = billNow();
  const staying = nodes.filter((node) => layout.isUsed(node) || problem.kept[node]);
  const removable = nodes
    .filter((node) => !isPaid(node) && !problem.kept[node] && !problem.room.unbilled[node])
    .map((node) => ({ node, price: bill.priceOfAdding(node) }))
    .sort((a, b) => a.price - b.price);
  const startingWith = (first: readonly number[]) => {
    const empty = [...first, ...removable.map(({ node }) => node), ...spare];
    placeGangs(layout, waitingIn(problem).gangs, (pod) => {
      const fits = (node: number): boolean => layout.place(pod, node);
      return (
        staying.some(fits) || empty.some((node) => layout.isUsed(node) && fits(node)) || empty.some(fits)
      );
    });
    const held = removable.filter(({ node }) => layout.isUsed(node)).length;
    const found = { places: [...layout.places], held, price: billNow().total };
    layout.rollBack(mark);
    return found;
  };
  let best = startingWith([]);
  const dearer = best.held > 1 ? [...Map.groupBy(removable, ({ price }) => price).values()].slice(1) : [];
  for (const [{ node }] of dearer.slice(0, MOST_FIRST_NODES)) {
    const other = startingWith([node]);
    const isSamePods = best.places.every(({ pod }, i) => other.places[i]?.pod === pod);
    if (isSamePods && other.price < best.price) best = other;
  }
  const { gangs } = waitingIn(problem);
  if (!problem.room.latency || best.places.length === gangs.flat().length)
    return { places: best.places, work: layout.work };
  const priorities = [...new Set(gangs.map(([{ priority }]) => priority))];
  regroup(layout, best.places, {
    gangs,
    priceOf: (node) => (isPaid(node) || problem.kept[node] ? 0 : bill.priceOfAdding(node)),
    value: () => [
      ...priorities.map((least) => -layout.places.filter(({ pod }) => pod.priority >= least).length),
      billNow().total,
    ],
    ...REGROUPING,
  });
  return { places: layout.places, work: layout.work };
}
