/** Determines which nodes the remover chosen with `--emptied` can remove. */
import type { Node } from 'kubernetes-types/core/v1';
import { GROUP_LABELS } from '../../../src/kubernetes/groups/templates.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { RunPolicy } from '../../between/run-policy.ts';

/** Karpenter terminates the machine before it lets the Node object go. Without this finalizer, only the object would be deleted. */
const KARPENTER_FINALIZER = 'karpenter.sh/termination';

export function isKarpenterNode({ metadata }: Node): boolean {
  return metadata?.finalizers?.includes(KARPENTER_FINALIZER) ?? false;
}

/**
 * The nodes that the chosen remover does not own, with the reason for each. The Cluster Autoscaler does not publish its nodes, so only
 * nodes that cannot be in one of its groups are listed.
 */
export function foreignNodes(nodes: readonly Node[], remover: RunPolicy['emptied']): Map<string, string> {
  const isGrouped = ({ metadata }: Node) => GROUP_LABELS.some((key) => metadata?.labels?.[key] !== undefined);
  const hasGroups = nodes.some((node) => isGrouped(node) && !isKarpenterNode(node));
  const reasonFor = (node: Node): string | undefined => {
    if (remover === 'karpenter') return isKarpenterNode(node) ? undefined : 'Karpenter does not manage it';
    if (remover !== 'cluster-autoscaler') return undefined;
    if (isKarpenterNode(node)) return 'Karpenter manages it, not the Cluster Autoscaler';
    // A cloud node without a group label may be in a self-managed group. A node without a provider ID is in none.
    return hasGroups && !isGrouped(node) && !node.spec?.providerID
      ? "it is in none of the Cluster Autoscaler's node groups"
      : undefined;
  };
  return new Map(
    nodes.flatMap((node) => {
      const reason = reasonFor(node);
      return reason === undefined ? [] : [[node.metadata?.name ?? '', reason] as const];
    }),
  );
}

/** Marks the nodes that the remover does not own as not removable, so that plans keep and fill them. */
export function withRemover(
  snapshot: Snapshot,
  nodes: readonly Node[],
  remover: RunPolicy['emptied'],
): Snapshot {
  const foreign = foreignNodes(nodes, remover);
  return {
    ...snapshot,
    nodes: snapshot.nodes.map((node) =>
      foreign.has(node.name) ? { removableReason: 'unmanaged', ...node, removable: false } : node,
    ),
  };
}
