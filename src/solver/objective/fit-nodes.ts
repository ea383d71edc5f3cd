/** Strategies pool a node's devices and ignore GPU headroom. This rebuilds a schedule that breaks those rules. */
import type { Problem, Schedule } from '../../model/problem.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../core/schedule.ts';
import { better, levelsOf } from '../costs/levels.ts';
import { enumerate } from '../room/enumerate.ts';
import { Evictor } from '../room/eviction.ts';
import { hasRoom, Layout, PER_UNIT, type RoomMove, type RoomProblem } from '../room/layout.ts';
import { isPreferred, scoreOf, withinFinalRules, withinReserve } from './objective.ts';

/** The moves that one replica may cause, including its own. */
const MOST_MOVES = 3;

export function fitsNodes(problem: Problem, schedule: Schedule): boolean {
  if (!hasRoom(problem)) return true;
  const layout = Layout.of(problem, schedule);
  return [...new Set(Array.from(rowsOf(schedule), ([, target]) => target))].every((node) =>
    layout.admits(node),
  );
}

/**
 * @param isDictated whether the moves follow a given placement, so that no others may be made
 * @returns with a lower bound on the first level of the objective
 */
export function fitNodes(
  problem: RoomProblem,
  pooled: Schedule,
  isDictated: boolean,
  workLimit: number,
): { schedule: Schedule; bound: number; work: number } {
  const layout = new Layout(problem);
  const planned = Layout.of(problem, pooled);
  const sizeOf = sizes(problem);
  const moves = planned.changes as RoomMove[];
  for (const { group, target } of moves.toSorted(
    (a, b) => a.slot - b.slot || sizeOf(b.group) - sizeOf(a.group),
  ))
    layout.move(group, target);
  if (!isDictated) emptyNodes(layout, (node) => planned.state.hosted[node] === 0, workLimit);
  let best = EMPTY_SCHEDULE;
  const offer = (): void => {
    const whole = layout.state.schedule();
    const { schedule, work } = (isDictated ? withinReserve : withinFinalRules)(problem, whole);
    layout.evaluations += PER_UNIT * (work + problem.groups);
    const isBetter = isDictated || isPreferred(problem, schedule, best);
    if (isBetter && (schedule === whole || fitsNodes(problem, schedule))) best = schedule;
  };
  offer();
  layout.rollBack(0);
  let bound = Number.POSITIVE_INFINITY;
  const isComplete =
    !isDictated &&
    enumerate(layout, workLimit, () => {
      const score = layout.state.score();
      // Another order of these moves may need fewer slots.
      bound = Math.min(bound, levelsOf(problem, { ...score, slots: Math.min(1, score.slots) })[0]);
      if (better(problem, score, scoreOf(problem, best))) offer();
      return true;
    });
  return {
    schedule: best,
    bound: isComplete && !problem.unlisted && !problem.unopened ? bound : 0,
    work: layout.work,
  };
}

/** A replica's requests, each as a share of what all replicas request. */
function sizes({ room, groups }: RoomProblem): (group: number) => number {
  const { resources, release, use } = room;
  const totals = new Float64Array(resources).fill(1);
  for (const [at, amount] of use.entries()) totals[at % resources] += amount;
  const all = Float64Array.from({ length: groups }, (_, group) =>
    totals.reduce((sum, total, k) => sum + release[group * resources + k] / total, 0),
  );
  return (group) => all[group];
}

/** Empties the nodes that the pooled schedule does, then any other, and cancels the moves that no longer pay. */
function emptyNodes(layout: Layout, isPlanned: (node: number) => boolean, workLimit: number): void {
  const { problem, state, room, free } = layout;
  const sizeOf = sizes(problem);
  const leaving = new Set([...problem.nodeNames.keys()].filter(isPlanned));
  const slack = (node: number): number =>
    (room.devices[node]?.resources ?? [0]).reduce((sum, k) => {
      const at = node * room.resources + k;
      return sum + (Number.isFinite(free[at]) ? Math.max(0, free[at]) / (1 + room.capacity[at]) : 0);
    }, 0);
  const rank = (_: number, node: number): number =>
    leaving.has(node) || (state.hosted[node] === 0 && problem.price[node] > 0) ? Infinity : slack(node) / 10;
  const cancelNeedless = (from: (node: number) => boolean): void => {
    for (const move of (layout.changes as RoomMove[]).toReversed()) {
      const source = problem.groupNode[move.group];
      const before = state.hosted[source] > 0 && from(source) ? state.score() : undefined;
      if (before && layout.cancel(move) && better(problem, before, state.score())) layout.apply(move);
    }
  };
  const empty = (node: number): void => {
    const [mark, before] = [layout.changes.length, state.score()];
    const replicas = layout.groupsOn[node].flatMap((group) =>
      new Array<number>(state.left[group]).fill(group),
    );
    const evictor = new Evictor(layout, rank);
    const isEmptied =
      state.arrived[node] === 0 &&
      layout.work < workLimit &&
      replicas.every((group) => problem.groupMovable[group]) &&
      replicas.sort((a, b) => sizeOf(b) - sizeOf(a)).every((group) => evictor.relocate(group, MOST_MOVES));
    if (!isEmptied || !better(problem, state.score(), before)) layout.rollBack(mark);
  };
  const byValue = (nodes: Iterable<number>): number[] =>
    [...nodes]
      .filter((node) => state.hosted[node] > 0 && problem.price[node] > 0)
      .map((node) => {
        const load = layout.groupsOn[node].reduce(
          (sum, group) => sum + state.left[group] * sizeOf(group),
          1e-12,
        );
        return { node, value: problem.price[node] / load };
      })
      .sort((a, b) => b.value - a.value)
      .map(({ node }) => node);
  for (const node of byValue(leaving)) {
    empty(node);
    if (state.hosted[node] === 0) continue;
    leaving.delete(node);
    cancelNeedless((source) => source === node);
  }
  cancelNeedless(() => true);
  for (const node of byValue(problem.nodeNames.keys())) empty(node);
}
