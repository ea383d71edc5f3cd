import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { moveOf, uidOf } from '../objects/pods.ts';
import type { Group } from './group.ts';

/** Replacement pods by move id. If a move has two, the one with the lower uid counts. */
export function copiesOf({ podMoves }: Group, live: readonly Pod[]): Map<string, Pod> {
  const copies = new Map<string, Pod>();
  for (const pod of live) {
    const id = moveOf(pod);
    const known = id === undefined ? undefined : copies.get(id);
    if (id !== undefined && (known === undefined || uidOf(pod) < uidOf(known))) copies.set(id, pod);
  }
  return new Map(podMoves.flatMap(({ id }) => (copies.has(id) ? [[id, copies.get(id) as Pod]] : [])));
}

/** The replacements that have ended, and that nobody has deleted. */
export function failedReplacements(groups: readonly Group[], pods: Iterable<Pod>): Pod[] {
  const ids = new Set(groups.flatMap(({ podMoves }) => podMoves.map(({ id }) => id)));
  return [...pods].filter(
    (pod) => ids.has(moveOf(pod) ?? '') && !isLive(pod) && !pod.metadata?.deletionTimestamp,
  );
}
