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
 * A copy of our own, with all labels but the one by which its ReplicaSet knows its pods: Services send it requests already, unless they select that label (`unservedReason`). Given that label, too,
 * the ReplicaSet adopts it, has one pod too many, and deletes the one of the lowest cost.
 */
export function adopt(group: Group, stage: Stage, observed: Observed): Next {
  const live = observed.pods.filter(isLive);
  const ids = new Set(group.errands.map(({ id }) => id));
  const own = live.filter((pod) => controllerOf(pod) === undefined && ids.has(moveOf(pod) ?? ''));
  if (stage === 'arrive') return arrive(group, live);
  // Told to adopt one, or having done so, the ReplicaSet is about to choose whom it deletes.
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
  const { errands } = group;
  const copies = copiesOf(group, live);
  const steps = [
    ...cheapened(errands, live),
    ...errands.flatMap((errand) => arrival(errand, copies.get(errand.id))),
  ];
  if (steps.length > 0) return { isDone: false, steps };
  return [...copies.values()].every(isReady) ? DONE : WAIT;
}

/** Long before it counts: a ReplicaSet may not know of it for a second. */
function cheapened(errands: readonly PodMove[], live: readonly Pod[]): Step[] {
  const old = new Set(errands.map(({ uid }) => uid));
  const dear = live.filter((pod) => old.has(uidOf(pod)) && !hasLowestCost(pod));
  return dear.map((pod) => ({ do: 'cheapen', pod, isCheap: true }));
}

function arrival(errand: PodMove, copy: Pod | undefined): Step[] {
  if (copy === undefined) return [{ do: 'make', errand, before: 0 }];
  return isGated(copy) ? [{ do: 'steer', pod: copy, errand }] : [];
}

/**
 * One after the other, and only while all are Ready: a ReplicaSet deletes what is not before it looks at the cost. Which of the old ones goes for which
 * copy is the same to us.
 */
function replace({ errands }: Group, { isQuiet }: Observed, live: readonly Pod[], own: readonly Pod[]): Next {
  const old = errands.filter(({ uid }) => live.some((pod) => uidOf(pod) === uid));
  if (own.length === 0 && old.length === 0) return DONE;
  const prepared = [
    ...cheapened(errands, live),
    ...own.filter(isGated).flatMap((pod): Step[] => {
      const errand = errands.find(({ id }) => id === moveOf(pod));
      return errand ? [{ do: 'steer', pod, errand }] : [];
    }),
  ];
  if (prepared.length > 0) return { isDone: false, steps: prepared };
  // Scaled up in the same moment, the ReplicaSet has kept both; or the copy has died.
  if (own.length < old.length) {
    const [errand] = old.filter(({ id }) => !own.some((pod) => moveOf(pod) === id));
    const before = live.filter((pod) => moveOf(pod) === errand.id).length;
    return isQuiet ? { isDone: false, steps: [{ do: 'make', errand, before }] } : WAIT;
  }
  // An old one that is not Ready is just what it would delete first.
  const isWell = live.every((pod) => isReady(pod) || old.some(({ uid }) => uid === uidOf(pod)));
  return isWell ? { isDone: false, steps: [{ do: 'adopt', pod: own[0] }] } : WAIT;
}

/** What has been adopted already stays, and is a replica as any other. */
function withdraw({ errands }: Group, live: readonly Pod[], own: readonly Pod[]): Next {
  const old = live.filter((pod) => errands.some(({ uid }) => uid === uidOf(pod)) && hasLowestCost(pod));
  const steps: Step[] = [
    ...old.map((pod) => ({ do: 'cheapen' as const, pod, isCheap: false })),
    ...own.map((pod) => ({ do: 'delete' as const, pod })),
  ];
  return steps.length > 0 ? { isDone: false, steps } : DONE;
}
