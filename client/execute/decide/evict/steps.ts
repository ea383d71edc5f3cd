import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../../src/kubernetes/objects/live.ts';
import type { Group, PodMove } from '../../groups/group.ts';
import { DONE, type Next, type Observed, type Stage, WAIT } from '../../groups/step.ts';
import { fatalReason, isReady, isRunning, moveOf, uidOf } from '../../objects/pods.ts';
import { markInUndo, returnMove } from '../recreate/steps.ts';
import { youngestUnsteered } from '../ungated.ts';

/**
 * Moves as a drain does, one pod at a time: evict the original, and wait until its successor is Ready on the node
 * that the scheduler chose. All of this happens in the stage `leave`.
 */
export function evict(group: Group, stage: Stage, observed: Observed): Next {
  if (stage === 'arrive') return DONE;
  const step = stage === 'undo' ? undoOne : evictOne;
  const live = observed.pods.filter(isLive);
  for (const podMove of group.podMoves) {
    const next = step(group, podMove, live, observed);
    if (!next.isDone) return next;
  }
  return DONE;
}

function evictOne(group: Group, podMove: PodMove, live: readonly Pod[], { replicas = 0 }: Observed): Next {
  const marked = live.find((pod) => moveOf(pod) === podMove.id);
  if (marked !== undefined) return isReady(marked) ? DONE : WAIT;
  if (live.length < replicas) return WAIT;
  const original = live.find((pod) => uidOf(pod) === podMove.uid);
  if (original !== undefined)
    return live.every(isReady) ? { isDone: false, steps: [{ do: 'evict', pod: original }] } : WAIT;
  const successor = successorOf(group, podMove, live);
  // The owner has been scaled down.
  if (successor === undefined) return DONE;
  // Without the mark, a Pending successor counts among the pods for which the run uncordons nodes.
  if (successor.spec?.nodeName === undefined) return WAIT;
  return { isDone: false, steps: [{ do: 'mark', pod: successor, podMove }] };
}

/** Evicts a successor that does not run, once. The next one is not waited for if it fails too. */
function undoOne(
  group: Group,
  podMove: PodMove,
  live: readonly Pod[],
  { replicas = 0, isQuiet }: Observed,
): Next {
  const marked = live.find((pod) => moveOf(pod) === podMove.id);
  if (marked !== undefined)
    return isRunning(marked) ? DONE : { isDone: false, steps: [{ do: 'evict', pod: marked }] };
  if (live.some((pod) => uidOf(pod) === podMove.uid || moveOf(pod) === returnMove(podMove).id)) return DONE;
  if (live.length < replicas) return WAIT;
  const successor = successorOf(group, podMove, live);
  if (successor === undefined) return DONE;
  if (!(isReady(successor) || fatalReason(successor) || isQuiet)) return WAIT;
  return successor.spec?.nodeName ? markInUndo(successor, podMove) : DONE;
}

/** A StatefulSet's successor has the original's name, and an operator's may. Otherwise it is the youngest pod. */
function successorOf(group: Group, { name }: PodMove, live: readonly Pod[]): Pod | undefined {
  const namesake = live.find(({ metadata }) => metadata?.name === name);
  return group.controller.kind === 'StatefulSet'
    ? namesake
    : (namesake ?? youngestUnsteered(group.podMoves, live, 1)[0]);
}
