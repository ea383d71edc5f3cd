import type { Pod } from 'kubernetes-types/core/v1';
import type { Group } from '../plan/group.ts';
import { moveOf, uidOf } from './pods.ts';

/** New copies by the id of their errand. Of two for one errand the first by uid; the other is nobody's. */
export function copiesOf({ errands }: Group, live: readonly Pod[]): Map<string, Pod> {
  const copies = new Map<string, Pod>();
  for (const pod of live) {
    const id = moveOf(pod);
    const known = id === undefined ? undefined : copies.get(id);
    if (id !== undefined && (known === undefined || uidOf(pod) < uidOf(known))) copies.set(id, pod);
  }
  return new Map(errands.flatMap(({ id }) => (copies.has(id) ? [[id, copies.get(id) as Pod]] : [])));
}
