/** The order in which pending pods get places. */
import type { PendingPods } from '../../model/problem/room-form.ts';
import type { RoomBounds } from './bounds.ts';
import type { Layout } from './layout.ts';

/** Pods that get places together, one entry per pod. */
export type Gang = readonly PendingPods[];

/** By falling priority. Every pod outside a gang is a gang of one. @param order compares the sizes within a priority */
export function gangsOf(bounds: RoomBounds, order: 1 | -1): Gang[] {
  const podsOf = (pod: PendingPods): PendingPods[] => new Array<PendingPods>(pod.count).fill(pod);
  const { resourceNames } = bounds.start.room;
  const sizes = new Map(
    bounds.placeable.map((pod) => [
      pod,
      Math.max(0, ...resourceNames.map((_, k) => bounds.amountOf(pod, k) / (1 + bounds.pooled(k, false)))),
    ]),
  );
  const bySize = (a: PendingPods, b: PendingPods): number => (sizes.get(a) ?? 0) - (sizes.get(b) ?? 0);
  return [...Map.groupBy(bounds.placeable, ({ gang }) => gang)]
    .flatMap(([gang, members]) => {
      const pods = members.toSorted((a, b) => bySize(b, a)).flatMap(podsOf);
      return gang === undefined ? pods.map((pod) => [pod]) : [pods];
    })
    .sort(([a], [b]) => b.priority - a.priority || (a.isSurge ? -1 : order) * bySize(a, b));
}

/** Places each gang whole or not at all. After one has failed, equal ones are skipped. */
export function placeGangs(
  layout: Layout,
  gangs: readonly Gang[],
  place: (pod: PendingPods) => boolean,
): void {
  const failed = new Set<PendingPods>();
  for (const gang of gangs) {
    const mark = layout.changes.length;
    if (failed.has(gang[0]) || gang.every(place)) continue;
    layout.rollBack(mark);
    failed.add(gang[0]);
  }
}
