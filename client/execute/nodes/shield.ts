/** A shield is a set of node annotations that keeps autoscalers from consolidating the node during a run. */

import type { Node, NodeStatus } from 'kubernetes-types/core/v1';
import { GROUP_LABELS } from '../../../src/kubernetes/groups/templates.ts';
import { CORDONED } from '../../../src/kubernetes/pins/annotations.ts';
import { throwUnless, throwUnlessDenied, throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { listAll, objectPath } from '../../cluster/resources.ts';
import { annotate, setAnnotation } from '../act/annotate.ts';
import { SHIELDED } from '../names.ts';
import { getNode } from '../observe/nodes.ts';
import { SCALE_DOWN_BLOCKERS } from './cordon.ts';
import { awaitsRemoval } from './emptied-label.ts';
import { isKarpenterNode } from './removers.ts';
import { endSteering } from './steering-taint.ts';

/**
 * The named nodes and all others of their pools. An autoscaler that drained any of them would evict pods without replacements, onto the
 * capacity that the plan needs. Nodes without a group label form one pool. Emptied nodes are left to their autoscaler,
 * unless they are named.
 */
export function poolsOf(names: ReadonlySet<string>, nodes: readonly Node[]): Node[] {
  const poolOf = ({ metadata }: Node) => GROUP_LABELS.map((key) => metadata?.labels?.[key]).join();
  const isNamed = ({ metadata }: Node): boolean => names.has(metadata?.name ?? '');
  const pools = new Set(nodes.filter(isNamed).map(poolOf));
  return nodes.filter(
    (node) =>
      pools.has(poolOf(node)) && !node.metadata?.deletionTimestamp && (isNamed(node) || !awaitsRemoval(node)),
  );
}

/** The annotations of a shielded node. The marker records their earlier values. */
export function shieldAnnotations(
  run: string,
  current: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const before = Object.fromEntries(
    SCALE_DOWN_BLOCKERS.map((annotation) => [annotation, current[annotation]]),
  );
  return {
    ...Object.fromEntries(SCALE_DOWN_BLOCKERS.map((annotation) => [annotation, 'true'])),
    [SHIELDED]: current[SHIELDED] ?? JSON.stringify({ run, before }),
  };
}

/** Keeps autoscalers from consolidating the run's nodes. Karpenter stays free to replace drifted ones. */
export async function shield(kube: Kube, run: string, nodes: readonly Node[]): Promise<void> {
  const drifted = nodes.some(isKarpenterNode) ? await nodesWithClaimCondition(kube, 'Drifted') : new Set();
  await Promise.all(
    nodes.map(async ({ metadata }) => {
      if (drifted.has(metadata?.name)) return;
      const annotations = metadata?.annotations ?? {};
      if (SCALE_DOWN_BLOCKERS.every((annotation) => annotations[annotation] === 'true')) return;
      const patch = [
        ...annotate(metadata, SHIELDED, shieldAnnotations(run, annotations)[SHIELDED]),
        ...SCALE_DOWN_BLOCKERS.flatMap((annotation) => setAnnotation(annotation, 'true')),
      ];
      // If the node has changed, the next batch tries again. One that its provider manages may take no annotation.
      await kube
        .patch(objectPath('Node', '', metadata?.name ?? ''), patch)
        .catch(throwUnlessOutdated)
        .catch(throwUnlessDenied);
    }),
  );
}

/** Removes every shield and steering taint: there is only one run at a time. */
export async function unshield(kube: Kube): Promise<void> {
  const nodes = await listAll(kube, 'Node');
  await endSteering(kube, nodes);
  await liftShields(kube, nodes);
}

/** Lets Karpenter replace the nodes that have drifted since they were shielded. @returns their names */
export async function unshieldDrifted(kube: Kube): Promise<string[]> {
  const nodes = await Promise.all(
    [...(await nodesWithClaimCondition(kube, 'Drifted'))].map((name) => getNode(kube, name)),
  );
  // The run removes the nodes that it has cordoned.
  const shielded = nodes.flatMap((node) => {
    const annotations = node?.metadata?.annotations ?? {};
    return node && SHIELDED in annotations && !(CORDONED in annotations) ? [node] : [];
  });
  await liftShields(kube, shielded);
  return shielded.map(({ metadata }) => metadata?.name ?? '');
}

/** The nodes whose NodeClaim has a condition. */
export async function nodesWithClaimCondition(kube: Kube, condition: string): Promise<Set<string>> {
  const claims = await kube
    .get<{ items: { status?: NodeStatus & { nodeName?: string } }[] }>('/apis/karpenter.sh/v1/nodeclaims')
    .catch(throwUnless(403, 404));
  return new Set(
    claims?.items.flatMap(({ status: { nodeName, conditions = [] } = {} }) =>
      nodeName && conditions.some(({ type, status }) => type === condition && status === 'True')
        ? nodeName
        : [],
    ),
  );
}

export async function liftShields(kube: Kube, nodes: readonly Node[]): Promise<void> {
  await Promise.all(
    nodes.map(async ({ metadata }) => {
      const marker = metadata?.annotations?.[SHIELDED];
      if (marker === undefined) return;
      const { before } = JSON.parse(marker) as { before: Record<string, string | undefined> };
      const patch = [SHIELDED, ...SCALE_DOWN_BLOCKERS].flatMap((name) => setAnnotation(name, before[name]));
      await kube.patch(objectPath('Node', '', metadata?.name ?? ''), patch).catch(throwUnless(404));
    }),
  );
}
