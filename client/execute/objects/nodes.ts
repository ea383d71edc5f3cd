import type { Node } from 'kubernetes-types/core/v1';
import { LEAVING_TAINTS } from '../../../src/kubernetes/input/annotations.ts';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { objectPath } from '../../cluster/resources.ts';

export function getNode(kube: Kube, name: string): Promise<Node | undefined> {
  return kube.get<Node>(objectPath('Node', '', name)).catch(throwUnless(404));
}

export function nodeNamed(nodes: Iterable<Node>, name: string): Node | undefined {
  for (const node of nodes) if (node.metadata?.name === name) return node;
  return undefined;
}

/** Why pods neither start nor terminate on the named node; undefined when it is Ready. */
export function outageOfNamed(nodes: Iterable<Node>, name: string): string | undefined {
  return outageOf(nodeNamed(nodes, name));
}

export function outageOf(node: Node | undefined): string | undefined {
  if (node === undefined) return 'no longer exists';
  const ready = node.status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'True' ? undefined : 'is not Ready';
}

/** Why a replacement on this node cannot be relied on. */
export function unfitReason(node: Node | undefined): string | undefined {
  const taint = node?.spec?.taints?.find(({ key }) => LEAVING_TAINTS.has(key));
  if (taint !== undefined) return `is being removed (${taint.key})`;
  if (node?.metadata?.deletionTimestamp !== undefined) return 'is being deleted';
  return outageOf(node) ?? (node?.spec?.unschedulable ? 'is cordoned' : undefined);
}
