/** A spread counts a failed node's pod today, but no longer when its successor starts: it is terminating by then. */
import type { ClusterNode } from '../objects/node.ts';
import type { PlacedPod } from './placed-pod.ts';
import type { PodRules } from './pod-rules.ts';

/** This label exists only in snapshots. */
const LOST = 'restow.dev/lost';

/**
 * Labels a pod that has a hard spread, which makes it a workload of its own. In a domain without a Ready node the pod
 * goes on counting: an empty domain would deny its successor the room that it needs once those nodes are deleted.
 * @param failed the nodes whose pods need room elsewhere
 */
export function markedIfLost(
  placed: PlacedPod,
  failed: ReadonlySet<string>,
  nodes: ReadonlyMap<string, ClusterNode>,
): PlacedPod {
  const { node, rules } = placed;
  const survives = (key: string): boolean =>
    nodes.values().some(({ ready, labels }) => ready && labels.get(key) === nodes.get(node)?.labels.get(key));
  if (!failed.has(node) || !rules.spread.some(({ topologyKey }) => survives(topologyKey))) return placed;
  return { ...placed, rules: { ...rules, labels: { ...rules.labels, [LOST]: 'true' } } };
}

export function isLost({ rules }: PlacedPod): boolean {
  return LOST in rules.labels;
}

/** Anti-affinity stays, since it applies to terminating pods too. So does a spread over hosts, whose domain has failed. */
export function ignoringLostPods(rules: PodRules): PodRules {
  const spread = rules.spread.map((constraint) => {
    const own = constraint.labelSelector?.matchExpressions ?? [];
    const matchExpressions = [...own, { key: LOST, operator: 'DoesNotExist' as const }];
    return own.length > 0 && constraint.topologyKey !== 'kubernetes.io/hostname'
      ? { ...constraint, labelSelector: { matchExpressions } }
      : constraint;
  });
  return { ...rules, spread };
}
