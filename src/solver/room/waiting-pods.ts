/** The pending pods that a plan leaves waiting although a node has room for them, or had. */

import type { PendingPods } from '../../model/problem/room-form.ts';
import type { Schedule } from '../../model/problem.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import type { RoomBounds } from './bounds.ts';
import { leastEvictions } from './eviction.ts';
import { placeGangs } from './gangs.ts';
import { keepRoom, waitingIn } from './keep-room.ts';
import { Layout, type Place, type RoomProblem } from './layout.ts';

/** The pods that a latency limit keeps from a node with room, each with the name of that call or path. */
export function heldByLatency(
  { start: { problem, room }, placeable }: RoomBounds,
  { schedule, places }: { schedule: Schedule; places: readonly Place[] },
): Map<PendingPods, string> {
  const held = new Map<PendingPods, string>();
  if (!room.latency) return held;
  const layout = Layout.of(problem, schedule);
  for (const place of places) layout.apply(place);
  const placed = Map.groupBy(places, ({ pod }) => pod);
  const nodes = [...problem.nodeNames.keys()].filter((node) => room.isGoal || !layout.opens(node));
  const mostEvictions = room.isGoal ? problem.maxMoves : 0;
  for (const pod of placeable.filter((each) => (placed.get(each)?.length ?? 0) < each.count)) {
    const roomy = nodes.filter(
      (node) => pod.allowed[node] && leastEvictions(layout, pod.template, node) <= mostEvictions,
    );
    // No pod of a waiting gang has a place, so its limits among them show only in a trial.
    const [limit] = roomy.flatMap((node) => layout.latency.refusal(pod.template, node) ?? []);
    if (limit) held.set(pod, limit.name);
    else if (pod.gang !== undefined) roomy.some((node) => layout.place(pod, node));
  }
  return held;
}

/**
 * The pods that fit today, but not on the nodes that a plan without `keepRoom` leaves. One entry per pod.
 * @param staying the empty nodes that stay
 */
export function losingRoom(
  problem: RoomProblem,
  schedule: Schedule,
  staying: readonly number[],
): PendingPods[] {
  const today = keepRoom(problem, EMPTY_SCHEDULE, []).places.map(({ pod }) => pod);
  const layout = Layout.of(problem, schedule);
  const nodes = [...problem.nodeNames.keys()].filter(
    (node) => layout.isUsed(node) || problem.kept[node] || staying.includes(node),
  );
  placeGangs(layout, waitingIn(problem).gangs, (pod) => nodes.some((node) => layout.place(pod, node)));
  const after = Map.groupBy(layout.places, ({ pod }) => pod);
  return layout.places.length < today.length ? today.filter((pod) => !after.get(pod)?.pop()) : [];
}
