/** Determines which nodes the remover chosen with `--emptied` can remove. */
import type { Node, Pod } from 'kubernetes-types/core/v1';
import type { JsonRecord } from '../../../src/input/record.ts';
import { ungroupedNodes } from '../../../src/kubernetes/groups/minimums.ts';
import { daemonThreshold } from '../../../src/kubernetes/input/autoscaler-flags.ts';
import { readNodes } from '../../../src/kubernetes/nodes/group-templates.ts';
import { isDaemonPod } from '../../../src/kubernetes/objects/daemons.ts';
import { retained } from '../../../src/model/scheduling/retentions.ts';
import { GROUP_LABELS } from '../../../src/model/snapshot/node-groups.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { utilizationOf } from '../fit/node-fit.ts';
import { hasOutstayed } from '../objects/emptied-label.ts';
import type { RunPolicy } from '../run-policy/run-policy.ts';

/** Karpenter terminates the machine before it lets the Node object go. Without this finalizer, only the object would be deleted. */
const KARPENTER_FINALIZER = 'karpenter.sh/termination';

export function isKarpenterNode({ metadata }: Node): boolean {
  return metadata?.finalizers?.includes(KARPENTER_FINALIZER) ?? false;
}

/** What shows which nodes the Cluster Autoscaler can remove. */
export interface AutoscalerFacts {
  readonly nodeGroups?: readonly JsonRecord[] | undefined;
  readonly pods?: readonly Pod[];
}

/** The nodes that the chosen remover is known not to remove, with the reason for each. */
export function foreignNodes(
  nodes: readonly Node[],
  remover: RunPolicy['emptied'],
  facts: AutoscalerFacts = {},
): Map<string, string> {
  if (remover !== 'karpenter' && remover !== 'cluster-autoscaler') return new Map();
  const reasonFor =
    remover === 'karpenter'
      ? (node: Node) => (isKarpenterNode(node) ? undefined : 'Karpenter does not manage it')
      : autoscalerObjection(nodes, facts);
  return new Map(
    nodes.flatMap((node) => {
      const reason =
        reasonFor(node) ?? (hasOutstayed(node) ? 'it was not removed when it was last empty' : undefined);
      return reason === undefined ? [] : [[node.metadata?.name ?? '', reason] as const];
    }),
  );
}

function autoscalerObjection(
  nodes: readonly Node[],
  { nodeGroups = [], pods = [] }: AutoscalerFacts,
): (node: Node) => string | undefined {
  const isGrouped = ({ metadata }: Node) => GROUP_LABELS.some((key) => metadata?.labels?.[key] !== undefined);
  const hasGroups = nodes.some((node) => isGrouped(node) && !isKarpenterNode(node));
  const unlisted = new Set(ungroupedNodes(nodeGroups, readNodes(nodes)).map(({ name }) => name));
  const threshold = daemonThreshold(pods);
  const daemons = Map.groupBy(pods.filter(isDaemonPod), ({ spec }) => spec?.nodeName);
  return (node) => {
    const { name = '' } = node.metadata ?? {};
    if (isKarpenterNode(node)) return 'Karpenter manages it, not the Cluster Autoscaler';
    // A cloud node without a group label may be in a self-managed group. A node without a provider ID is in none.
    if (unlisted.has(name) || (hasGroups && !isGrouped(node) && !node.spec?.providerID))
      return "it is in none of the Cluster Autoscaler's node groups";
    return threshold !== undefined && utilizationOf(node, daemons.get(name) ?? []) >= threshold
      ? `its DaemonSets alone reach the Cluster Autoscaler's utilization threshold of ${threshold}`
      : undefined;
  };
}

/** Marks the nodes that the remover does not remove as not removable, so that plans keep and fill them. */
export function withRemover(
  snapshot: Snapshot,
  nodes: readonly Node[],
  remover: RunPolicy['emptied'],
  facts?: AutoscalerFacts,
): Snapshot {
  const foreign = foreignNodes(nodes, remover, facts);
  return {
    ...snapshot,
    nodes: snapshot.nodes.map((node) => (foreign.has(node.name) ? retained(node, 'unmanaged') : node)),
  };
}
