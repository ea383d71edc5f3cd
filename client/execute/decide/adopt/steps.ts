import type { Pod } from 'kubernetes-types/core/v1';
import { copiesOf } from '../../observe/copies.ts';
import {
  controllerOf,
  DELETION_COST,
  isGated,
  isLive,
  isReady,
  LOWEST_COST,
  moveOf,
  uidOf,
} from '../../observe/pods.ts';
import type { Group, PodMove } from '../../plan/group.ts';
import { hashLabelOf } from '../../plan/group.ts';
import { DONE, type Next, type Observed, type Stage, type Step, WAIT } from '../step.ts';

/**
 * Moves by adoption. The run creates a copy with all labels but the ReplicaSet's hash label, so Services already send
 * it traffic unless they select that label (`unservedReason`). Once the copy gets the label, the ReplicaSet adopts
 * it, has one pod too many, and deletes the pod with the lowest deletion cost.
 */
export function adopt(group: Group, stage: Stage, observed: Observed): Next {
  const live = observed.pods.filter(isLive);
  const ids = new Set(group.errands.map(({ id }) => id));
  const own = live.filter((pod) => controllerOf(pod) === undefined && ids.has(moveOf(pod) ?? ''));
  if (stage === 'arrive') return arrive(group, live);
  // During and just after an adoption, the ReplicaSet is choosing the pod to delete.
  const isChoosing = live.length - own.length > (observed.replicas ?? 0);
  if (isChoosing || (own.some((pod) => isOffered(group, pod)) && !observed.isQuiet)) return WAIT;
  return stage === 'leave' ? replace(group, observed, live, own) : withdraw(group, live, own);
}

export function hasLowestCost({ metadata }: Pod): boolean {
  return metadata?.annotations?.[DELETION_COST] === LOWEST_COST;
}

function isOffered(group: Group, { metadata }: Pod): boolean {
  return metadata?.labels?.[hashLabelOf(group)] !== undefined;
}

function arrive(group: Group, live: readonly Pod[]): Next {
  const { errands: podMoves } = group;
  const copies = copiesOf(group, live);
  const steps = [
    ...lowerDeletionCosts(podMoves, live),
    ...podMoves.flatMap((podMove) => arrival(podMove, copies.get(podMove.id))),
  ];
  if (steps.length > 0) return { isDone: false, steps };
  return [...copies.values()].every(isReady) ? DONE : WAIT;
}

/** Lowers the originals' deletion cost early, because the ReplicaSet's cache may lag by a second. */
function lowerDeletionCosts(podMoves: readonly PodMove[], live: readonly Pod[]): Step[] {
  const old = new Set(podMoves.map(({ uid }) => uid));
  const unmarked = live.filter((pod) => old.has(uidOf(pod)) && !hasLowestCost(pod));
  return unmarked.map((pod) => ({ do: 'cheapen', pod, isCheap: true }));
}

function arrival(podMove: PodMove, copy: Pod | undefined): Step[] {
  if (copy === undefined) return [{ do: 'make', errand: podMove, before: 0 }];
  return isGated(copy) ? [{ do: 'steer', pod: copy, errand: podMove }] : [];
}

/**
 * Has the copies adopted one at a time, and only while all pods are Ready: a ReplicaSet deletes unready pods first,
 * whatever their cost. It does not matter which original goes for which copy.
 */
function replace(
  { errands: podMoves }: Group,
  { isQuiet }: Observed,
  live: readonly Pod[],
  own: readonly Pod[],
): Next {
  const old = podMoves.filter(({ uid }) => live.some((pod) => uidOf(pod) === uid));
  if (own.length === 0 && old.length === 0) return DONE;
  const prepared = [
    ...lowerDeletionCosts(podMoves, live),
    ...own.filter(isGated).flatMap((pod): Step[] => {
      const podMove = podMoves.find(({ id }) => id === moveOf(pod));
      return podMove ? [{ do: 'steer', pod, errand: podMove }] : [];
    }),
  ];
  if (prepared.length > 0) return { isDone: false, steps: prepared };
  // A copy is missing: it has died, or a simultaneous scale-up made the ReplicaSet keep both pods.
  if (own.length < old.length) {
    const [podMove] = old.filter(({ id }) => !own.some((pod) => moveOf(pod) === id));
    const before = live.filter((pod) => moveOf(pod) === podMove.id).length;
    return isQuiet ? { isDone: false, steps: [{ do: 'make', errand: podMove, before }] } : WAIT;
  }
  // An unready original is no obstacle, because the ReplicaSet deletes it first.
  const isHealthy = live.every((pod) => isReady(pod) || old.some(({ uid }) => uid === uidOf(pod)));
  return isHealthy ? { isDone: false, steps: [{ do: 'adopt', pod: own[0] }] } : WAIT;
}

/** Deletes the unadopted copies and restores the deletion costs. Adopted copies stay as ordinary replicas. */
function withdraw({ errands: podMoves }: Group, live: readonly Pod[], own: readonly Pod[]): Next {
  const old = live.filter((pod) => podMoves.some(({ uid }) => uid === uidOf(pod)) && hasLowestCost(pod));
  const steps: Step[] = [
    ...old.map((pod) => ({ do: 'cheapen' as const, pod, isCheap: false })),
    ...own.map((pod) => ({ do: 'delete' as const, pod })),
  ];
  return steps.length > 0 ? { isDone: false, steps } : DONE;
}
