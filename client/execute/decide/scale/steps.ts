/**
 * Moves a Deployment's pods by a temporary scale-up.
 *
 * 1. `arrive`: add one replica for each pod to move. The new pods start with a scheduling gate, and each is
 *    steered (sent to its target node and ungated).
 * 2. `leave`: evict the originals, and remove the extra replicas again.
 *
 * `undo` removes the replacements instead of the originals. Each call returns only the next steps; the control
 * loop performs them and calls again. `replicas` always includes the run's `extra` replicas.
 */
import type { Pod } from 'kubernetes-types/core/v1';
import { copiesOf } from '../../observe/copies.ts';
import { isGated, isLive, isReady, uidOf } from '../../observe/pods.ts';
import type { Group, PodMove } from '../../plan/group.ts';
import { hasLowestCost } from '../adopt/steps.ts';
import { DONE, type Next, type Observed, type Stage, type Step, WAIT } from '../step.ts';
import { evictUngated, youngestUnsteered } from '../ungated.ts';

export function scale(group: Group, stage: Stage, observed: Observed): Next {
  const { errands: podMoves } = group;
  const live = observed.pods.filter(isLive);
  const replacements = copiesOf(group, live);
  const originalUids = new Set(podMoves.map(({ uid }) => uid));
  const originals = live.filter((pod) => originalUids.has(uidOf(pod)));
  const toRemove = stage === 'undo' ? replacementsToUndo(podMoves, observed, live, replacements) : originals;
  const marking = markForRemoval([...originals, ...replacements.values()], toRemove);
  if (marking.length > 0) return { isDone: false, steps: marking };
  if (stage === 'arrive') return startReplacements(podMoves, observed, live, replacements);
  if (stage === 'leave') {
    const unreplaced = podMoves.filter(({ id }) => !replacements.has(id));
    // The replica count was reset, and the ReplicaSet has deleted pods of its own choice. Scale up again.
    if (observed.extra < originals.length)
      return { isDone: false, steps: [{ do: 'scale', extra: originals.length }] };
    return evictAndScaleDown(podMoves, observed, live, originals, unreplaced);
  }
  return observed.isBlocked && toRemove.length > 0
    ? scaleDownByDeletionCost(observed, live, toRemove)
    : evictAndScaleDown(podMoves, observed, live, toRemove);
}

/**
 * Gives the pods to remove the lowest deletion cost, and restores the cost of the others. If the owner scales down
 * while an eviction is under way, the ReplicaSet then deletes that same pod instead of a second one.
 */
function markForRemoval(pods: readonly Pod[], toRemove: readonly Pod[]): Step[] {
  return pods
    .filter((pod) => hasLowestCost(pod) !== toRemove.includes(pod))
    .map((pod) => ({ do: 'cheapen', pod, isCheap: toRemove.includes(pod) }));
}

/**
 * Adds one replica for each original, and steers the gated pods that result. If an original is already gone,
 * the pod that the ReplicaSet creates for it serves as its replacement.
 */
function startReplacements(
  podMoves: readonly PodMove[],
  { replicas = 0, extra, isDisturbed: wasJustReset, isQuiet }: Observed,
  live: readonly Pod[],
  replacements: ReadonlyMap<string, Pod>,
): Next {
  const liveUids = new Set(live.map(uidOf));
  const withOriginal = podMoves.filter(({ uid }) => liveUids.has(uid));
  if (extra < withOriginal.length)
    return { isDone: false, steps: [{ do: 'scale', extra: withOriginal.length }] };
  const isUnreplaced = ({ id }: PodMove) => !replacements.has(id);
  const missing = withOriginal.filter(isUnreplaced);
  // Moves whose original still runs get the first gated pods.
  const unreplaced = [...new Set([...missing, ...podMoves.filter(isUnreplaced)])];
  const steps = steerOrRelease(live.filter(isGated), unreplaced);
  if (steps.length > 0) return { isDone: false, steps };
  // The ReplicaSet may still be creating or deleting pods.
  if (missing.length > 0 && (wasJustReset || live.length !== replicas)) return WAIT;
  // All pods exist, so the missing replacements bypassed the gate. If the owner has scaled down, there may
  // be no such pod to evict.
  if (youngestUnsteered(podMoves, live, missing.length).length > 0)
    return { isDone: false, steps: evictUngated(podMoves, live, missing.length, isQuiet) };
  return [...replacements.values()].every(isReady) ? DONE : WAIT;
}

/** Steers gated pods to the targets of the moves that lack a replacement, and ungates the rest. */
function steerOrRelease(gated: readonly Pod[], unreplaced: readonly PodMove[]): Step[] {
  return gated.map((pod, i) =>
    i < unreplaced.length ? { do: 'steer', pod, errand: unreplaced[i] } : { do: 'release', pod },
  );
}

/**
 * Evicts pods and removes one extra replica for each. The ReplicaSet replaces an evicted pod with a gated
 * successor, and on a scale-down deletes pods without a node first. So the scale-down waits for that
 * successor; any earlier, it could delete a running pod.
 * @param toRemove the pods that have yet to be evicted
 * @param unreplaced moves whose replacement was deleted; the next gated pod takes its place
 */
function evictAndScaleDown(
  podMoves: readonly PodMove[],
  { replicas = 0, extra, isMarked: hasSurgeMark, isDisturbed: wasJustReset, isBlocked, isQuiet }: Observed,
  live: readonly Pod[],
  toRemove: readonly Pod[],
  unreplaced: readonly PodMove[] = [],
): Next {
  const gated = live.filter(isGated);
  // Extra replicas whose pod is already evicted.
  const unneeded = extra - toRemove.length;
  // Gated pods beyond those that the scale-down will delete belong to the owner, and are ungated.
  const surplus = Math.max(0, unneeded) + Math.max(0, live.length - replicas);
  const ungating = steerOrRelease(gated.slice(surplus), unreplaced);

  if (unneeded > 0) {
    const allPodsExist = live.length >= replicas;
    const missingSuccessors = unneeded - gated.length;
    // A successor that bypassed the gate is already running, and the scale-down could delete any pod in its
    // place. Evicting it yields a gated one.
    const isStable = live.every((pod) => isReady(pod) || isGated(pod));
    if (allPodsExist && missingSuccessors > 0 && !isBlocked && isStable) {
      const evictions = evictUngated(podMoves, live, missingSuccessors, isQuiet);
      if (evictions.length > 0) return { isDone: false, steps: evictions };
    }
    // A full quota may prevent the successor, so a quiet period also ends the wait.
    const mayScaleDown = (missingSuccessors <= 0 && allPodsExist) || isQuiet;
    return mayScaleDown
      ? { isDone: false, steps: [{ do: 'scale', extra: toRemove.length }, ...ungating] }
      : WAIT;
  }

  if (toRemove.length === 0) {
    // Scaling to no extra replicas also removes the run's annotation from the Deployment.
    const steps: Step[] = hasSurgeMark ? [{ do: 'scale', extra: 0 }, ...ungating] : ungating;
    return steps.length === 0 ? DONE : { isDone: false, steps };
  }

  // After a scale-down by the owner, the ReplicaSet must delete its pods before the run evicts any.
  if (wasJustReset || live.length - gated.length > replicas) return { isDone: false, steps: ungating };
  // As many pods as the owner wants must stay Ready.
  const spareReady = live.filter(isReady).length - (replicas - extra);
  const unready = toRemove.filter((pod) => !isReady(pod));
  const ready = toRemove.filter(isReady).slice(0, Math.max(0, spareReady));
  const evictions = [...unready, ...ready].map((pod): Step => ({ do: 'evict', pod }));
  return { isDone: false, steps: [...ungating, ...evictions] };
}

/**
 * The replacements that an undo removes. It keeps those needed for the owner's replica count, because
 * originals have already gone or the owner has scaled up.
 */
function replacementsToUndo(
  podMoves: readonly PodMove[],
  { replicas = 0, extra }: Observed,
  live: readonly Pod[],
  replacements: ReadonlyMap<string, Pod>,
): Pod[] {
  const liveUids = new Set(live.map(uidOf));
  const replacementPods = new Set(replacements.values());
  const otherPods = live.filter((pod) => !replacementPods.has(pod) && !isGated(pod)).length;
  const needed = Math.max(0, replicas - extra - otherPods);
  // Replacements whose original is gone are kept first.
  const keptMoves = podMoves
    .filter(({ id }) => replacements.has(id) && isReady(replacements.get(id) as Pod))
    .sort((a, b) => Number(liveUids.has(a.uid)) - Number(liveUids.has(b.uid)))
    .slice(0, needed);
  const kept = new Set(keptMoves.map(({ id }) => replacements.get(id)));
  return [...replacementPods].filter((pod) => !kept.has(pod));
}

/**
 * Removes pods when a disruption budget allows no eviction. They have the lowest deletion cost, so it is enough
 * that the Deployment scales down. This waits until the ReplicaSet has seen the cost and the other pods are
 * Ready, because a ReplicaSet deletes unready pods first whatever their cost.
 */
function scaleDownByDeletionCost(
  { extra, isQuiet }: Observed,
  live: readonly Pod[],
  toRemove: readonly Pod[],
): Next {
  const othersAreReady = live.every((pod) => isReady(pod) || toRemove.includes(pod));
  if (extra < toRemove.length || !isQuiet || !othersAreReady) return WAIT;
  return { isDone: false, steps: [{ do: 'scale', extra: extra - toRemove.length }] };
}
