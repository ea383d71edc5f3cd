import type { Pod } from 'kubernetes-types/core/v1';
import { copiesOf } from '../../observe/copies.ts';
import { isGated, isLive, isReady, uidOf } from '../../observe/pods.ts';
import type { Group, PodMove } from '../../plan/group.ts';
import { hasLowestCost } from '../adopt/steps.ts';
import { DONE, type Next, type Observed, type Stage, type Step, WAIT } from '../step.ts';
import { evictUngated } from '../ungated.ts';

/**
 * Moves by a temporary scale-up: the replacements start first, then the originals go. An undo removes the
 * replacements instead.
 */
export function scale(group: Group, stage: Stage, observed: Observed): Next {
  const live = observed.pods.filter(isLive);
  const copies = copiesOf(group, live);
  if (stage === 'arrive') return arrive(group, observed, live, copies);
  if (stage === 'leave') {
    const old = new Set(group.errands.map(({ uid }) => uid));
    const open = group.errands.filter(({ id }) => !copies.has(id));
    const left = live.filter((pod) => old.has(uidOf(pod)));
    // The replica count was reset, and the ReplicaSet has deleted pods of its own choice.
    if (observed.extra < left.length) return { isDone: false, steps: [{ do: 'scale', extra: left.length }] };
    return leave(group, observed, live, left, open);
  }
  const left = undoneCopies(group, observed, live, copies);
  return observed.isBlocked && left.length > 0
    ? shrink(observed, live, left)
    : leave(group, observed, live, left);
}

/**
 * Adds one replica for each original, and steers the gated pods that result. The successor of an original that is
 * already gone serves as its replacement.
 */
function arrive(
  { errands: podMoves }: Group,
  { replicas = 0, extra, isDisturbed }: Observed,
  live: readonly Pod[],
  copies: ReadonlyMap<string, Pod>,
): Next {
  const there = new Set(live.map(uidOf));
  const due = podMoves.filter(({ uid }) => there.has(uid));
  if (extra < due.length) return { isDone: false, steps: [{ do: 'scale', extra: due.length }] };
  const isOpen = ({ id }: PodMove) => !copies.has(id);
  const missing = due.filter(isOpen);
  const steps = steerOrRelease(live.filter(isGated), [...new Set([...missing, ...podMoves.filter(isOpen)])]);
  if (steps.length > 0) return { isDone: false, steps };
  if (missing.length > 0 && (isDisturbed || live.length !== replicas)) return WAIT;
  // After a scale-down by the owner, there may be no pod to evict.
  const ungated = evictUngated(podMoves, live, missing.length);
  if (ungated.length > 0) return { isDone: false, steps: ungated };
  return [...copies.values()].every(isReady) ? DONE : WAIT;
}

/** Steers gated pods to the targets of the moves that lack a replacement, and releases the rest. */
function steerOrRelease(gated: readonly Pod[], open: readonly PodMove[]): Step[] {
  return gated.map((pod, i) =>
    i < open.length ? { do: 'steer', pod, errand: open[i] } : { do: 'release', pod },
  );
}

/**
 * Evicts pods and removes one extra replica for each. The ReplicaSet replaces an evicted pod with a gated one, and on
 * a scale-down deletes pods without a node first. So the scale-down waits for that gated pod; any earlier, it could
 * delete a running pod.
 * @param left the pods that have yet to go
 * @param open moves whose replacement was deleted; the next gated pod takes its place
 */
function leave(
  { errands: podMoves }: Group,
  { replicas = 0, extra, isMarked, isDisturbed, isBlocked, isQuiet }: Observed,
  live: readonly Pod[],
  left: readonly Pod[],
  open: readonly PodMove[] = [],
): Next {
  const gated = live.filter(isGated);
  const spare = extra - left.length;
  // Gated pods beyond those that the scale-down will delete belong to the owner, and are released.
  const surplus = Math.max(0, spare) + Math.max(0, live.length - replicas);
  const released = steerOrRelease(gated.slice(surplus), open);
  if (spare > 0) {
    const isMade = live.length >= replicas;
    // A successor that bypassed the gate is already running, and the scale-down could delete any pod in its place.
    const lacking = spare - gated.length;
    if (isMade && lacking > 0 && !isBlocked && live.every((pod) => isReady(pod) || isGated(pod))) {
      const ungated = evictUngated(podMoves, live, lacking);
      if (ungated.length > 0) return { isDone: false, steps: ungated };
    }
    // A full quota may prevent the successor, so a quiet period also ends the wait.
    const isSeen = (lacking <= 0 && isMade) || isQuiet;
    return isSeen ? { isDone: false, steps: [{ do: 'scale', extra: left.length }, ...released] } : WAIT;
  }
  if (left.length === 0) {
    const steps: Step[] = isMarked ? [{ do: 'scale', extra: 0 }, ...released] : released;
    return steps.length === 0 ? DONE : { isDone: false, steps };
  }
  // After a scale-down by the owner, the ReplicaSet deletes its pods before we evict any.
  if (isDisturbed || live.length - gated.length > replicas) return { isDone: false, steps: released };
  // The owner's replica count always stays Ready.
  const room = live.filter(isReady).length - (replicas - extra);
  const unready = left.filter((pod) => !isReady(pod));
  const ready = left.filter(isReady).slice(0, Math.max(0, room));
  const evicted = [...unready, ...ready].map((pod): Step => ({ do: 'evict', pod }));
  return { isDone: false, steps: [...released, ...evicted] };
}

/**
 * The replacements that an undo removes. It keeps those needed for the owner's replica count, because originals have
 * already gone or the owner has scaled up.
 */
function undoneCopies(
  { errands: podMoves }: Group,
  { replicas = 0, extra }: Observed,
  live: readonly Pod[],
  copies: ReadonlyMap<string, Pod>,
): Pod[] {
  const there = new Set(live.map(uidOf));
  const own = new Set(copies.values());
  const others = live.filter((pod) => !own.has(pod) && !isGated(pod)).length;
  const needed = Math.max(0, replicas - extra - others);
  const useful = podMoves
    .filter(({ id }) => copies.has(id) && isReady(copies.get(id) as Pod))
    .sort((a, b) => Number(there.has(a.uid)) - Number(there.has(b.uid)))
    .slice(0, needed);
  const kept = new Set(useful.map(({ id }) => copies.get(id)));
  return [...own].filter((pod) => !kept.has(pod));
}

/**
 * Removes our extra replicas when a disruption budget allows no eviction: they get the lowest deletion cost, and the
 * Deployment scales down. This waits until the ReplicaSet has seen the cost and the other pods are Ready, because
 * readiness outranks cost.
 */
function shrink({ extra, isQuiet }: Observed, live: readonly Pod[], left: readonly Pod[]): Next {
  const unmarked = left.filter((pod) => !hasLowestCost(pod));
  if (unmarked.length > 0)
    return { isDone: false, steps: unmarked.map((pod) => ({ do: 'cheapen', pod, isCheap: true })) };
  const isSure = live.every((pod) => isReady(pod) || left.includes(pod));
  if (extra < left.length || !isQuiet || !isSure) return WAIT;
  return { isDone: false, steps: [{ do: 'scale', extra: extra - left.length }] };
}
