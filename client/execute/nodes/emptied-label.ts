/**
 * Nodes that stay cordoned outside a run carry a label, by which the agent and the sweeper reopen them: for Pending
 * pods, or when their time is up. Its values are:
 * - `true`: empty, and waiting for its removal
 * - `unneeded`: still waiting, with Cluster Autoscaler's soft taint in place of the cordon
 * - `closing`: waiting for its Jobs to end
 * - `outstayed`: reopened because nothing removed it, and kept in plans
 * - a time: just reopened for Pending pods
 */
import type { Node } from 'kubernetes-types/core/v1';
import { LEAVING_TAINTS, UNTIL } from '../../../src/kubernetes/pins/annotations.ts';
import type { PatchOperation } from '../../cluster/kube.ts';
import { annotationPath } from '../act/annotate.ts';
import { EMPTIED } from '../names.ts';

const LABEL_PATH = `/metadata/labels/${EMPTIED.replace('/', '~1')}`;

/** The patch that sets a node's label, and the time at which that state ends. */
export function labelPatch({ metadata }: Node, value: string | undefined, until?: number): PatchOperation[] {
  const { labels, annotations } = metadata ?? {};
  const patch: PatchOperation[] = [];
  if (value === undefined) patch.push({ op: 'remove', path: LABEL_PATH });
  else if (labels) patch.push({ op: 'add', path: LABEL_PATH, value });
  else patch.push({ op: 'add', path: '/metadata/labels', value: { [EMPTIED]: value } });
  const time = until === undefined ? undefined : new Date(until).toISOString();
  if (time && annotations) patch.push({ op: 'add', path: annotationPath(UNTIL), value: time });
  else if (time) patch.push({ op: 'add', path: '/metadata/annotations', value: { [UNTIL]: time } });
  else if (annotations?.[UNTIL]) patch.push({ op: 'remove', path: annotationPath(UNTIL) });
  return patch;
}

export function stateOf({ metadata }: Node): string | undefined {
  return metadata?.labels?.[EMPTIED];
}

export function isOverdue({ metadata }: Node, now: number): boolean {
  return Date.parse(metadata?.annotations?.[UNTIL] ?? '') <= now;
}

/** Whether someone has begun to remove the node. */
export function isTerminating({ metadata, spec }: Node): boolean {
  return Boolean(metadata?.deletionTimestamp || spec?.taints?.some(({ key }) => LEAVING_TAINTS.has(key)));
}

/** Whether Cluster Autoscaler has found the node unneeded. The scheduler then prefers other nodes. */
export function isDeletionCandidate({ spec }: Node): boolean {
  return spec?.taints?.some(({ key }) => key === 'DeletionCandidateOfClusterAutoscaler') ?? false;
}

export function isEmptied(node: Node): boolean {
  return stateOf(node) === 'true' && isOurCordon(node);
}

export function isUnneeded(node: Node): boolean {
  return stateOf(node) === 'unneeded' && !node.spec?.unschedulable;
}

export function awaitsRemoval(node: Node): boolean {
  return isEmptied(node) || isUnneeded(node);
}

export function isClosing(node: Node): boolean {
  return stateOf(node) === 'closing' && isOurCordon(node);
}

export function hasOutstayed(node: Node, now = Date.now()): boolean {
  return stateOf(node) === 'outstayed' && !isOverdue(node, now);
}

export function isOurCordon(node: Node): boolean {
  return ['true', 'closing'].includes(stateOf(node) ?? '') && managesCordon(node);
}

/** Whoever uncordons a node and cordons it again becomes the field's manager. */
export function managesCordon({ metadata, spec }: Node): boolean {
  const managers = (metadata?.managedFields ?? []).filter(({ fieldsV1 }) =>
    JSON.stringify(fieldsV1 ?? {}).includes('"f:unschedulable"'),
  );
  return spec?.unschedulable === true && managers.every(({ manager }) => manager === 'kubectl-restow');
}
