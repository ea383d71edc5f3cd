/**
 * Nodes that stay cordoned outside a run carry a label, by which the agent and the sweeper reopen them: for Pending
 * pods, or when their time is up. Its values are:
 * - `true`: empty, and waiting for its removal
 * - `unneeded`: still waiting, with Cluster Autoscaler's soft taint in place of the cordon
 * - `closing`: waiting for its Jobs to end
 * - `outstayed`: reopened because nothing removed it, and kept in plans
 * - `uncordoned`: reopened by a person, and kept in the agent's plans
 * - a time: just reopened for Pending pods
 */
import type { Node } from 'kubernetes-types/core/v1';
import { LEAVING_TAINTS, UNTIL } from '../../../src/kubernetes/input/annotations.ts';
import { FIELD_MANAGER } from '../../cluster/field-manager.ts';
import { EMPTIED } from './names.ts';

/** The scheduler retries a pod within 10 seconds. A pod that is still Pending after this needs another node. */
const RETRY_MS = 15_000;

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

export function isJustReopened(node: Node, now: number): boolean {
  return now - Number(stateOf(node)) < RETRY_MS;
}

/** Whether a person has recently uncordoned the node. Its label may not say so yet. */
export function wasUncordoned(node: Node, now: number): boolean {
  const isLabelled = ['true', 'closing', 'uncordoned'].includes(stateOf(node) ?? '');
  return isLabelled && !node.spec?.unschedulable && !isOverdue(node, now);
}

export function isOurCordon(node: Node): boolean {
  return ['true', 'closing'].includes(stateOf(node) ?? '') && managesCordon(node);
}

/** Whoever uncordons a node and cordons it again becomes the field's manager. */
export function managesCordon({ metadata, spec }: Node): boolean {
  const managers = (metadata?.managedFields ?? []).filter(({ fieldsV1 }) =>
    JSON.stringify(fieldsV1 ?? {}).includes('"f:unschedulable"'),
  );
  return spec?.unschedulable === true && managers.every(({ manager }) => manager === FIELD_MANAGER);
}
