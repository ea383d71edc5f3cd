/** Looks up a batch's pods and nodes by index. A scan for each move would grow with the square of the cluster. */

import type { Node, Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import type { KeyOf, Mirror } from '../../cluster/mirror.ts';
import { controllerOf, moveOf } from '../objects/pods.ts';
import { copiesOf } from './copies.ts';
import type { Group } from './group.ts';

export const BY = {
  controller: (pod: Pod): string | undefined => controllerOf(pod)?.uid,
  /** The key of a pod without a node is empty. */
  node: ({ spec }: Pod): string => spec?.nodeName ?? '',
  name: ({ metadata }: Pod | Node): string | undefined => metadata?.name,
  readiness: ({ status }: Node): string | undefined =>
    status?.conditions?.find(({ type }) => type === 'Ready')?.status,
};

/** The objects with any of the keys. */
export function lookUp<T extends Pod | Node>(
  cache: Mirror<T>,
  keyOf: KeyOf<NoInfer<T>>,
  ...keys: string[]
): T[] {
  return [...new Set(keys)].flatMap((key) => cache.where(keyOf, key));
}

/** The pods of the group's controller, and the copies that it has yet to adopt. */
export function podsInGroup(pods: Mirror<Pod>, { controller, podMoves }: Group): Pod[] {
  const copies = lookUp(pods, moveOf, ...podMoves.map(({ id }) => id));
  return [...new Set([...lookUp(pods, BY.controller, controller?.uid), ...copies])];
}

export function liveCopies(pods: Mirror<Pod>, group: Group): Map<string, Pod> {
  return copiesOf(group, podsInGroup(pods, group).filter(isLive));
}

export function nodesOfPods(nodes: Mirror<Node>, pods: Iterable<Pod>): Node[] {
  return lookUp(nodes, BY.name, ...Array.from(pods, BY.node));
}
