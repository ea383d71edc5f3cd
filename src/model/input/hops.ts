import { LIMITS } from '../limits.ts';
import { countsOf } from '../replicas/placement.ts';
import { refKey, type Snapshot, workloadKey } from '../snapshot.ts';
import type { ErrorList } from './error-list.ts';

/** Paths and bandwidths look at every pair of nodes that two workloads which talk are on. */
export function tooManyHops(
  { workloads, calls = [], paths = [], bandwidth }: Snapshot,
  errors: ErrorList,
): void {
  if (paths.length === 0 && !bandwidth) return;
  const nodes = new Map(workloads.map((workload) => [workloadKey(workload), countsOf(workload).size]));
  const hops = (from: string, to: string) => (nodes.get(refKey(from)) ?? 0) * (nodes.get(refKey(to)) ?? 0);
  const along = paths
    .flatMap(({ workloads: steps }) => steps.slice(1).map((to, i) => hops(steps[i], to)))
    .reduce((sum, count) => sum + count, 0);
  const between = calls
    .filter(({ stress }) => bandwidth && stress !== undefined)
    .reduce((sum, { from, to }) => sum + hops(from, to), 0);
  for (const [place, count] of [['paths', along] as const, ['bandwidth', between] as const]) {
    if (count <= LIMITS.hops) continue;
    errors.add([place], 'too-many', () => {
      return `${count} node pairs between communicating workloads; the limit is ${LIMITS.hops}`;
    });
  }
}
