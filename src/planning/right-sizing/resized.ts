import { resourceUnits } from '../../model/quantity.ts';
import type { Resize } from '../../model/snapshot/resizes.ts';
import { FACTS_MARK, withFacts } from '../../model/snapshot/with-facts.ts';
import { refKey, type Snapshot, type Workload, workloadKey } from '../../model/snapshot.ts';
import { counted } from '../../model/values/counted.ts';
import { boundedWarnings } from '../bounded-warnings.ts';

/** The code of the warning on a snapshot whose requests are not those of the cluster. */
export const RIGHT_SIZED = 'right-sized';

export function isRightSized({ facts }: Pick<Snapshot, 'facts'>): boolean {
  return facts?.rightSized === true;
}

/** The snapshot as it would be once the changes have rolled out, with every pod on the node it has now. */
export function withResizes(snapshot: Snapshot, resizes: readonly Resize[]): Snapshot {
  if (resizes.length === 0 || isRightSized(snapshot)) return snapshot;
  const peaks = new Map(
    snapshot.alternatives?.rightSizing?.peaks.map(({ workload, peak }) => [refKey(workload), peak]),
  );
  const byWorkload = Map.groupBy(
    resizes.flatMap((resize) => resize.workloads.map((ref) => ({ key: refKey(ref), resize }))),
    ({ key }) => key,
  );
  const workloads = snapshot.workloads.map((workload): Workload => {
    const key = workloadKey(workload);
    const lowered = Object.fromEntries(
      byWorkload.get(key)?.map(({ resize }) => [resize.resource, resize.request]) ?? [],
    );
    const requests = { ...workload.requests, ...lowered };
    // A replica that a VPA has yet to resize requests less than its workload.
    const own = Array.isArray(workload.replicas) ? workload.replicas : [];
    const lists = [requests, ...own.map((each) => each.requests ?? requests)];
    const above = Object.entries(peaks.get(key) ?? {}).filter(([resource, peak]) =>
      lists.some((list) => resourceUnits(resource, peak) > resourceUnits(resource, list[resource] ?? 0)),
    );
    if (!byWorkload.has(key) && above.length === 0) return workload;
    const replicas = Array.isArray(workload.replicas)
      ? workload.replicas.map((each) =>
          each.requests ? { ...each, requests: { ...each.requests, ...lowered } } : each,
        )
      : workload.replicas;
    const peak = above.length > 0 && { peak: { ...Object.fromEntries(above), ...workload.peak } };
    return { ...workload, requests, replicas, ...peak };
  });
  const message = `The plan assumes lower requests for ${counted(byWorkload.size, 'workloads')}. Merge the patches, then plan again.`;
  const marked = withFacts({ ...snapshot, workloads, warnings: [] }, { rightSized: true });
  const warnings = boundedWarnings([
    { code: RIGHT_SIZED, subject: RIGHT_SIZED, message },
    ...marked.warnings,
    ...(snapshot.warnings ?? []).filter(({ code }) => code !== FACTS_MARK.code),
  ]);
  return { ...marked, warnings };
}
