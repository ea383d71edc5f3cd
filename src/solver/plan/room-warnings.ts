/** The warnings about pending pods that a plan leaves waiting, or places on one node or in one zone. */

import type { ResolvedOptions } from '../../model/options.ts';
import { workloadsWarning } from '../../model/plan/plan-causes.ts';
import type { Warning } from '../../model/plan.ts';
import type { PendingPods } from '../../model/problem/room-form.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { toProblem } from '../../model/to-problem.ts';
import { counted } from '../../model/values/counted.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import type { Placed } from '../make-room/complete.ts';
import { type EndState, endStateOf } from '../objective/end-state.ts';
import { keepsRoom } from '../room/keep-room.ts';
import { losingRoom } from '../room/waiting-pods.ts';

function named([first, ...others]: readonly string[]): string {
  return others.length > 0 ? `${first} and ${counted(others.length, 'more workloads')}` : first;
}

export function lateWarnings(late: Placed['late'] = new Map()): Warning[] {
  return Array.from(
    Map.groupBy(late, ([, limit]) => limit),
    ([subject, pods]): Warning => {
      const workloads = pods.map(([{ name }]) => name);
      const message = `No place was found for ${named(workloads)} within the latency limit of ${subject}.`;
      return { code: 'missed-latency', cause: 'pending-latency', subject, workloads, message };
    },
  );
}

export function gatheredWarnings(layout: Placed['layout']): Warning[] {
  return [...soleNodeWarnings(layout), ...soleZoneWarnings(layout)];
}

function soleZoneWarnings(layout: Placed['layout']): Warning[] {
  const gathered = [...new Set(layout?.places.map(({ pod }) => pod))].filter(
    (pod) => !pod.isSurge && layout?.spread.isInOneZone(pod) && layout.spread.soleNode(pod) === undefined,
  );
  if (gathered.length === 0) return [];
  const workloads = gathered.map(({ name }) => name).sort();
  const message = `All replicas of ${named(workloads)} share one zone, because the search found no near second zone at the same cost. To require one, add a topology spread constraint.`;
  return [workloadsWarning('one-location', workloads, message)];
}

function soleNodeWarnings(layout: Placed['layout']): Warning[] {
  const gathered = layout?.places.filter(
    ({ pod }) => !pod.isSurge && layout.spread.soleNode(pod) !== undefined,
  );
  if (!gathered?.length) return [];
  const workloads = [...new Set(gathered.map(({ pod }) => pod.name))].sort();
  const message = `All replicas of ${named(workloads)} share one node, because the search found no second node at the same cost. To require one, add a pod anti-affinity or a topology spread constraint.`;
  return [workloadsWarning('one-node', workloads, message)];
}

/** For a plan without `keepRoom`. @param staying the empty nodes that stay */
export function takenRoom(
  snapshot: Snapshot,
  options: ResolvedOptions,
  schedule: Schedule,
  staying: readonly number[],
): Warning[] {
  if (options.keepRoom || options.makeRoom || !snapshot.workloads.some(({ pending }) => pending)) return [];
  // Capacity and node constraints decide whether the scheduler starts a pod. Latency does not.
  const problem = toProblem(snapshot, { ...options, keepRoom: true });
  if (!keepsRoom(problem)) return [];
  const { latency: _, ...room } = problem.room;
  const pods = losingRoom({ ...problem, room }, schedule, staying);
  return takenRoomWarnings(pods, 'To keep it, do not turn keepRoom off (--ignore-pending).');
}

/** For a drain, a repair or a target, which go before the places that `keepRoom` holds. */
export function roomGivenUp(problem: Problem, { schedule, places }: EndState): Warning[] {
  if (!keepsRoom(problem) || problem.room.isBinding || schedule.length === 0) return [];
  const after = Map.groupBy(places, ({ pod }) => pod.name);
  const today = endStateOf(problem, EMPTY_SCHEDULE).places.map(({ pod }) => pod);
  const lost = today.filter(({ name }) => !after.get(name)?.pop());
  return takenRoomWarnings(lost, 'A drain, a repair or a target goes before that room.');
}

function takenRoomWarnings(pods: readonly PendingPods[], advice: string): Warning[] {
  if (pods.length === 0) return [];
  const workloads = [...new Set(pods.map(({ name }) => name))].sort();
  const message = `The plan takes the room of ${counted(pods.length, 'pending pods')}, of ${named(workloads)}. ${advice}`;
  return [{ code: 'conversion', cause: 'takes-room', subject: 'keepRoom', workloads, message }];
}
