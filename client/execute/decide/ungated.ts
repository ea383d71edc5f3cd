import type { Pod } from 'kubernetes-types/core/v1';
import { isGated, isReady, moveOf, uidOf } from '../observe/pods.ts';
import type { PodMove } from '../plan/group.ts';
import type { Step } from './step.ts';

/**
 * A pod has come past the gate: an API server had not heard of it yet, or somebody has opened it. All replicas are there and a gated one is
 * missing: the youngest pods that are nobody's copies are sent away, and what comes for them is gated.
 */
export function escaped(errands: readonly PodMove[], live: readonly Pod[], count: number): Step[] {
  return youngestUnsteered(errands, live, count).map((pod) => ({ do: 'evict', pod }));
}

/** Pods that are neither originals, replacements nor gated: unready ones first, then the youngest. */
export function youngestUnsteered(errands: readonly PodMove[], live: readonly Pod[], count: number): Pod[] {
  // Nearly always; and all pods are sorted each time that a group is looked at.
  if (count <= 0) return [];
  const leaving = new Set(errands.map(({ uid }) => uid));
  const others = live.filter((pod) => !leaving.has(uidOf(pod)) && moveOf(pod) === undefined && !isGated(pod));
  const youngest = others.sort(
    (a, b) => Number(isReady(a)) - Number(isReady(b)) || createdAt(b) - createdAt(a),
  );
  return youngest.slice(0, count);
}

function createdAt({ metadata }: Pod): number {
  return Date.parse(metadata?.creationTimestamp ?? '') || 0;
}
