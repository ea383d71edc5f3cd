/** Defines when a pod serves. A failed node's pods linger for minutes, and their own status may still say Ready. */
import type { Node, Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { outageOf } from './nodes.ts';
import { isReady, isSealedPod } from './pods.ts';

/** Kubelets report every ten seconds, the node controller looks every five, and its timestamps are rounded down. */
export const DETECTION_SPREAD_MS = 16_000;

export function readyNodes(nodes: Iterable<Node>): Set<string> {
  return new Set([...nodes].flatMap((node) => (outageOf(node) ? [] : (node.metadata?.name ?? []))));
}

/** Whether the pod's node is not Ready, or no longer exists. */
export function isOnFailedNode({ spec }: Pod, ready: ReadonlySet<string>): boolean {
  return spec?.nodeName !== undefined && !ready.has(spec.nodeName);
}

export function isServing(pod: Pod, ready: ReadonlySet<string>): boolean {
  return isLive(pod) && isReady(pod) && !isSealedPod(pod) && ready.has(pod.spec?.nodeName ?? '');
}

/** The pod as decisions see it: Ready only if it serves, and in the phase `Unknown` on a failed node. */
export function asObserved(pod: Pod, ready: ReadonlySet<string>): Pod {
  if (isServing(pod, ready)) return pod;
  const hasEnded = pod.status?.phase === 'Failed' || pod.status?.phase === 'Succeeded';
  return asUnready(
    isOnFailedNode(pod, ready) && !hasEnded ? { ...pod, status: { ...pod.status, phase: 'Unknown' } } : pod,
  );
}

export function asUnready(pod: Pod): Pod {
  const conditions = pod.status?.conditions?.filter(({ type }) => type !== 'Ready') ?? [];
  return { ...pod, status: { ...pod.status, conditions } };
}

/** Whether a pod from `asObserved` is on a failed node. */
export function isLost({ status }: Pod): boolean {
  return status?.phase === 'Unknown';
}

/** Whether a node has only just gone silent. Others that failed with it may then still count as Ready. */
export function isFailureFresh(nodes: Iterable<Node>, now: number): boolean {
  return [...nodes].some(({ status }) =>
    status?.conditions?.some(
      ({ type, status, lastTransitionTime = '' }) =>
        type === 'Ready' &&
        status === 'Unknown' &&
        Math.abs(now - Date.parse(lastTransitionTime)) < DETECTION_SPREAD_MS,
    ),
  );
}
