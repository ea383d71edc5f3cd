/** A conversion splits an owner whose pods differ, as in a rollout, into the workloads `web`, `web.2`, and so on. */
import { type Snapshot, type Workload, workloadKey } from '../snapshot.ts';

export function ownerKey(workload: string): string {
  return workload.replace(/\.\d+$/, '');
}

/** The workloads of each owner, by its key. */
export function workloadsByOwner({ workloads }: Pick<Snapshot, 'workloads'>): Map<string, Workload[]> {
  return Map.groupBy(workloads, (workload) => ownerKey(workloadKey(workload)));
}

/** An owner's pending and lost pods are a workload with this suffix, which may include the name of their gang. */
const PENDING_PART = /\.pending[a-z0-9]*(\.\d+)?$/;

export function isPendingPart(workload: string): boolean {
  return PENDING_PART.test(workload);
}

/** As `ownerKey`, but pending pods belong to their owner too. They get the suffix only once a sibling runs. */
export function ownerOfPart(workload: string): string {
  return isPendingPart(workload) ? workload.replace(PENDING_PART, '') : ownerKey(workload);
}

/** A conversion lists the pending pods of a running workload `web` as `web.pending`. Maps the first key to the second. */
export function pendingParts({ workloads }: Pick<Snapshot, 'workloads'>): Map<string, string> {
  const waiting = new Set(workloads.filter(({ pending }) => pending).map(workloadKey));
  return new Map(
    workloads
      .map(workloadKey)
      .filter((key) => !waiting.has(key) && waiting.has(`${key}.pending`))
      .map((key) => [key, `${key}.pending`]),
  );
}
