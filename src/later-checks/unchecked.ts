/** The rules that a run cannot check: the plan came without them, or the cluster lacks their subject. */
import { ownerKey } from '../model/replicas/owners.ts';
import { countReplicas } from '../model/snapshot/placement.ts';
import { refKey, type Snapshot, workloadKey } from '../model/snapshot.ts';
import { counted } from '../model/values/counted.ts';
import type { Network } from '../network/with-network.ts';

export const NO_REPAIR =
  'The plan came without its rules, so Restow cannot check them, and stops instead of repairing it. Plan again';

export const EARLIER_JOURNAL =
  'This run has no record of measured usage, --include-…, --empty-dirs, --max-moves or --max-downtime, because its plan is of an earlier version. Its repairs cannot keep those.';

/** A warning if a running workload has a latency limit to one without pods. Such a limit binds no repair. */
export function limitsWithoutPods(
  { calls = [], paths = [], externals = [] }: Network,
  { workloads }: Snapshot,
  isStrict = false,
): string[] {
  const running = new Set(
    workloads.flatMap((each) => (countReplicas(each) > 0 ? ownerKey(workloadKey(each)) : [])),
  );
  for (const { name } of externals) running.add(ownerKey(refKey(name)));
  const limits = [
    ...calls.flatMap((call) => (call.maxLatencyMicroseconds === undefined ? [] : [[call.from, call.to]])),
    ...paths.map((path) => path.workloads),
  ].map((refs) => new Set(refs.map((ref) => ownerKey(refKey(ref)))));
  const lost = limits.filter((ends) => !ends.isDisjointFrom(running) && !ends.isSubsetOf(running));
  const [first, ...others] = new Set(lost.flatMap((ends) => [...ends.difference(running)]));
  if (first === undefined) return [];
  const names = others.length > 0 ? `${first} and ${others.length} more` : first;
  const advice = isStrict ? '' : ' A repair ignores such a limit. To allow no repairs, apply with --strict.';
  return [
    `The cluster runs no pod of ${names}, so Restow cannot check ${counted(lost.length, 'latency limits')}.${advice}`,
  ];
}
