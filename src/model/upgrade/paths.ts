/** Up to version 0.16, every hop of a path reached all replicas. A plan is judged by the rule that it was made under. */

import { pathName } from '../canonical/paths.ts';
import { hasRoutedPaths } from '../network/call-delay.ts';
import type { PlanRules } from '../plan/rules.ts';
import type { Snapshot } from '../snapshot.ts';

/** The snapshot in which the plan's own paths reach all replicas, unless the plan has routed them. */
export function withPathsOf(snapshot: Snapshot, { routedPaths, network }: PlanRules): Snapshot {
  if (routedPaths || !network?.paths || !hasRoutedPaths(snapshot)) return snapshot;
  const own = new Set(network.paths.map(pathName));
  return {
    ...snapshot,
    paths: snapshot.paths?.map((path) => (own.has(pathName(path)) ? { ...path, reach: 'all' } : path)),
  };
}
