import type { Pod } from 'kubernetes-types/core/v1';
import { copiesOf } from '../../observe/copies.ts';
import { isGated, isLive, isReady, uidOf } from '../../observe/pods.ts';
import type { Group, PodMove } from '../../plan/group.ts';
import { hasLowestCost } from '../adopt/steps.ts';
import { DONE, type Next, type Observed, type Stage, type Step, WAIT } from '../step.ts';
import { escaped } from '../ungated.ts';

/** The Deployment is larger for a while: new copies first, then old ones go, or on the way back the new ones. */
export function scale(group: Group, stage: Stage, observed: Observed): Next {
  const live = observed.pods.filter(isLive);
  const copies = copiesOf(group, live);
  if (stage === 'arrive') return arrive(group, observed, live, copies);
  if (stage === 'leave') {
    const old = new Set(group.errands.map(({ uid }) => uid));
    const open = group.errands.filter(({ id }) => !copies.has(id));
    const left = live.filter((pod) => old.has(uidOf(pod)));
    // Somebody has set the replicas, and the ReplicaSet has deleted what it liked.
    if (observed.extra < left.length) return { isDone: false, steps: [{ do: 'scale', extra: left.length }] };
    return leave(group, observed, live, left, open);
  }
  const left = superfluous(group, observed, live, copies);
  return observed.isBlocked && left.length > 0
    ? shrink(observed, live, left)
    : leave(group, observed, live, left);
}

/**
 * One replica more for each old copy, and where one is gone already its successor is the new copy. What comes gated is steered, and what is
 * gated beyond that goes where it likes.
 */
function arrive(
  { errands }: Group,
  { replicas = 0, extra, isDisturbed }: Observed,
  live: readonly Pod[],
  copies: ReadonlyMap<string, Pod>,
): Next {
  const there = new Set(live.map(uidOf));
  const due = errands.filter(({ uid }) => there.has(uid));
  if (extra < due.length) return { isDone: false, steps: [{ do: 'scale', extra: due.length }] };
  const isOpen = ({ id }: PodMove) => !copies.has(id);
  const missing = due.filter(isOpen);
  const steps = sent(live.filter(isGated), [...new Set([...missing, ...errands.filter(isOpen)])]);
  if (steps.length > 0) return { isDone: false, steps };
  if (missing.length > 0 && (isDisturbed || live.length !== replicas)) return WAIT;
  // Where somebody has scaled down meanwhile, there may be none.
  const astray = escaped(errands, live, missing.length);
  if (astray.length > 0) return { isDone: false, steps: astray };
  return [...copies.values()].every(isReady) ? DONE : WAIT;
}

/** Gated pods to the nodes of errands that have no copy, as far as there are any; the others where they like. */
function sent(gated: readonly Pod[], open: readonly PodMove[]): Step[] {
  return gated.map((pod, i) =>
    i < open.length ? { do: 'steer', pod, errand: open[i] } : { do: 'release', pod },
  );
}

/**
 * Evicts pods and takes back one replica for each. What the ReplicaSet makes in place of an evicted pod is gated and never starts, and a
 * ReplicaSet that has one too many deletes pods without a node first: so the scale goes down only once that pod is there. Sooner, a
 * ReplicaSet that has not seen the eviction yet would delete a pod that runs.
 * @param open errands whose copy somebody has deleted: what comes for it goes there, too
 */
function leave(
  { errands }: Group,
  { replicas = 0, extra, isMarked, isDisturbed, isBlocked, isQuiet }: Observed,
  live: readonly Pod[],
  left: readonly Pod[],
  open: readonly PodMove[] = [],
): Next {
  const gated = live.filter(isGated);
  const spare = extra - left.length;
  // Made for somebody who scales up, or for a pod that died meanwhile; not those that are about to be deleted.
  const surplus = Math.max(0, spare) + Math.max(0, live.length - replicas);
  const released = sent(gated.slice(surplus), open);
  if (spare > 0) {
    const isMade = live.length >= replicas;
    // A gate that somebody has opened meanwhile: what came runs already, and the ReplicaSet would not know it from those that are to stay.
    const lacking = spare - gated.length;
    if (isMade && lacking > 0 && !isBlocked && live.every((pod) => isReady(pod) || isGated(pod))) {
      const astray = escaped(errands, live, lacking);
      if (astray.length > 0) return { isDone: false, steps: astray };
    }
    // Where a quota lets no pod be made, none will come.
    const isSeen = (lacking <= 0 && isMade) || isQuiet;
    return isSeen ? { isDone: false, steps: [{ do: 'scale', extra: left.length }, ...released] } : WAIT;
  }
  if (left.length === 0) {
    const steps: Step[] = isMarked ? [{ do: 'scale', extra: 0 }, ...released] : released;
    return steps.length === 0 ? DONE : { isDone: false, steps };
  }
  // Scaled down by others, the ReplicaSet chooses first.
  if (isDisturbed || live.length - gated.length > replicas) return { isDone: false, steps: released };
  // As many as the owner wants stay Ready whatever else has happened.
  const room = live.filter(isReady).length - (replicas - extra);
  const unready = left.filter((pod) => !isReady(pod));
  const ready = left.filter(isReady).slice(0, Math.max(0, room));
  const evicted = [...unready, ...ready].map((pod): Step => ({ do: 'evict', pod }));
  return { isDone: false, steps: [...released, ...evicted] };
}

/**
 * New copies that go on the way back: all that are not needed to make up the owner's number. Some are, where old copies have left already or
 * somebody has set the replicas meanwhile.
 */
function superfluous(
  { errands }: Group,
  { replicas = 0, extra }: Observed,
  live: readonly Pod[],
  copies: ReadonlyMap<string, Pod>,
): Pod[] {
  const there = new Set(live.map(uidOf));
  const own = new Set(copies.values());
  const others = live.filter((pod) => !own.has(pod) && !isGated(pod)).length;
  const needed = Math.max(0, replicas - extra - others);
  const useful = errands
    .filter(({ id }) => copies.has(id) && isReady(copies.get(id) as Pod))
    .sort((a, b) => Number(there.has(a.uid)) - Number(there.has(b.uid)))
    .slice(0, needed);
  const kept = new Set(useful.map(({ id }) => copies.get(id)));
  return [...own].filter((pod) => !kept.has(pod));
}

/**
 * A budget that allows no eviction at all keeps the owner's replicas, and not those that we have added: made the cheapest, they are what the
 * ReplicaSet deletes when the scale goes down. It has to know of the cost by then, and looks at it only among pods that are Ready.
 */
function shrink({ extra, isQuiet }: Observed, live: readonly Pod[], left: readonly Pod[]): Next {
  const dear = left.filter((pod) => !hasLowestCost(pod));
  if (dear.length > 0)
    return { isDone: false, steps: dear.map((pod) => ({ do: 'cheapen', pod, isCheap: true })) };
  const isSure = live.every((pod) => isReady(pod) || left.includes(pod));
  if (extra < left.length || !isQuiet || !isSure) return WAIT;
  return { isDone: false, steps: [{ do: 'scale', extra: extra - left.length }] };
}
