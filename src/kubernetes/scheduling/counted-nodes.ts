import { isEntryBorder } from '../../model/scheduling/borders.ts';
import { mismatchOf } from '../../model/scheduling/node-selection.ts';
import type { ClusterNode } from '../objects/node.ts';
import type { NodeDemands } from '../objects/node-demands.ts';
import type { PodRules } from './pod-rules.ts';

/**
 * Adjusts spread constraints to count the same nodes as the scheduler. Under `nodeAffinityPolicy: Honor` it uses
 * only the pod's own affinity, but the snapshot's affinity also includes the limits of volumes and images.
 * @param own the pod's own constraints
 * @param terms the workload's terms, including those of volumes and images
 * @returns undefined if a snapshot cannot express the result
 */
export function spreadsAsScheduled(
  spread: PodRules['spread'],
  own: NodeDemands,
  terms: NodeDemands['terms'],
  nodes: readonly ClusterNode[],
): PodRules['spread'] | undefined {
  const isHonored = spread.some(({ nodeAffinityPolicy }) => nodeAffinityPolicy !== 'Ignore');
  if (!isHonored || JSON.stringify(own.terms) === JSON.stringify(terms)) return spread;
  // An ingress usually selects Linux, which every node meets. Its Service must not pin it for that.
  const acceptsEveryNode = terms?.[0]?.matchExpressions?.some(isEntryBorder)
    ? nodes.every((node) => isDemanded(node, own))
    : own.nodeSelector.size === 0 && own.terms === undefined;
  if (acceptsEveryNode) return spread.map((constraint) => ({ ...constraint, nodeAffinityPolicy: 'Ignore' }));
  const isSame = nodes.every(
    (node) => !isDemanded(node, own) || isDemanded(node, { nodeSelector: own.nodeSelector, terms }),
  );
  return isSame ? spread : undefined;
}

function isDemanded(
  node: ClusterNode,
  { nodeSelector, terms }: Pick<NodeDemands, 'nodeSelector' | 'terms'>,
): boolean {
  return !mismatchOf({ nodeSelector, terms }, node);
}
