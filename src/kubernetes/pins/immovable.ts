import { byName } from '../../model/snapshot/placement.ts';
import { aboutReason, type Reason, type ReasonCode } from '../objects/pin-reasons.ts';
import { keyOf, type PlacedWorkload } from '../snapshot/workloads.ts';

/** Why replicas of a workload stay where they are. */
export interface Immovable {
  /** `namespace/name`, as in the snapshot. */
  workload: string;
  reason: ReasonCode;
  /** The object that causes the pin, unless it is the pod itself. */
  object?: string;
  /** The pinned replicas. Absent if the whole workload is pinned. */
  replicas?: string[];
  message: string;
}

/** Lists all pins, because a workload moves only once all are lifted. Sorted by workload, reason and object. */
export function immovableOf(workloads: readonly PlacedWorkload[]): Immovable[] {
  return workloads.flatMap((all) => {
    const kept = new Map<string, { reason: ReasonCode; object: string | undefined; replicas: string[] }>();
    for (const [i, { pod, waived = [] }] of all.pods.entries())
      for (const { code, object } of [...all.reasons[i], ...waived, ...primaryPin(all, i)]) {
        const key = `${code}\u0000${object ?? ''}`;
        const entry = kept.get(key) ?? { reason: code, object, replicas: [] };
        kept.set(key, entry);
        if (entry.replicas.at(-1) !== pod.name) entry.replicas.push(pod.name);
      }
    return [...kept]
      .sort((a, b) => byName(a[0], b[0]))
      .map(([, { reason, object, replicas }]) => ({
        workload: keyOf(all),
        reason,
        ...(object !== undefined && { object }),
        ...(replicas.length < all.pods.length && { replicas }),
        message: aboutReason(reason, [{ code: reason, subject: object }]),
      }));
  });
}

/** Like a waived pin, this one holds only under some options. */
function primaryPin({ workload: { replicas } }: PlacedWorkload, i: number): Reason[] {
  return Array.isArray(replicas) && replicas[i].primary ? [{ code: 'primary' }] : [];
}
