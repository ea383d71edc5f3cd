/** Finds out why a group makes no progress, for log lines and to fail early when waiting is futile. */

import type { Deployment, DeploymentCondition } from 'kubernetes-types/apps/v1';
import type { Node, Pod } from 'kubernetes-types/core/v1';
import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { type ApiError, UNANSWERED_WEBHOOK } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import type { Mirror } from '../../cluster/mirror.ts';
import { RESOURCES } from '../../cluster/resources.ts';
import type { BatchContext } from '../context/context.ts';
import type { Group } from '../groups/group.ts';
import { stopsFirst } from '../groups/group.ts';
import { podsOfDeployment } from '../groups/owners.ts';
import type { Observed, Stage } from '../groups/step.ts';
import { nodeNamed, outageOfNamed } from '../objects/nodes.ts';
import {
  fatalReason,
  isGated,
  isReady,
  isSealedPod,
  lastingReason,
  moveOf,
  runningMs,
  uidOf,
} from '../objects/pods.ts';
import { isLost } from '../objects/serving.ts';
import { startupState } from '../objects/startup.ts';
import { WEBHOOK_WAIT_MS } from '../objects/webhooks.ts';

/** Why a group makes no progress. */
export interface WaitReason {
  readonly why: string;
  /** Whether it lasts until a user intervenes, so that waiting is futile. */
  readonly isLasting: boolean;
}

/** Why pods are not Ready: the replacements in the stage `arrive`, and later all pods that stay. */
export function waitReasonOf(
  { nodes, pods: allPods, kube }: Pick<BatchContext, 'nodes' | 'pods'> & Partial<Pick<BatchContext, 'kube'>>,
  { podMoves, method, controller }: Group,
  stage: Stage,
  { pods, rollout }: Pick<Observed, 'pods' | 'rollout'>,
  deployment: Deployment | undefined,
): WaitReason | undefined {
  const now = kube?.now ?? Date.now();
  if (deployment !== undefined && rollout !== undefined)
    return rolloutWaitReason(deployment, allPods, [...nodes.all], now);
  const failure = conditionOf(deployment, 'ReplicaFailure');
  const lacksPods = pods.filter(isLive).length < (deployment?.spec?.replicas ?? 1);
  // Removing an original needs no new pod, unless it is recreated.
  const needsNewPods = lacksPods && (stage === 'arrive' || stopsFirst(method));
  if (needsNewPods && failure?.status === 'True')
    return {
      why: `its ReplicaSet cannot create pods: ${failure.message}`,
      isLasting: !mayPass(failure, now),
    };
  const ids = new Set(podMoves.map((podMove) => (stage === 'arrive' ? podMove.id : podMove.uid)));
  const isAwaited = (pod: Pod) =>
    stage === 'arrive' ? ids.has(moveOf(pod) ?? '') : !ids.has(uidOf(pod)) && !isGated(pod);
  // A restart waits for all replicas, and only a ReplicaSet replaces one that is still terminating. Kubernetes
  // deletes that pod within a minute if its node is gone.
  const blocksRestart = (pod: Pod): boolean =>
    stopsFirst(method) &&
    isLost(pod) &&
    nodeNamed(nodes.all, pod.spec?.nodeName ?? '') !== undefined &&
    (isLive(pod) || controller.kind !== 'ReplicaSet');
  const waiting = pods.filter(
    (pod) => (isLive(pod) && !isReady(pod) && isAwaited(pod)) || blocksRestart(pod),
  );
  const reasons = waiting.map((pod) => {
    const { metadata, spec } = pod;
    const error = isSealedPod(pod) ? 'sealed' : (fatalReason(pod) ?? startupState(pod));
    const outage = spec?.nodeName === undefined ? undefined : outageOfNamed(nodes.all, spec.nodeName);
    const where =
      spec?.nodeName === undefined ? 'is not scheduled yet' : `is on ${spec.nodeName} and not Available yet`;
    const why = `${metadata?.name} ${outage ? `is on ${spec?.nodeName}, which ${outage}` : where}`;
    return { why: error ? `${why} (${error})` : why, isLasting: outage !== undefined };
  });
  return reasons.find(({ isLasting }) => isLasting) ?? reasons[0];
}

/** A ReplicaSet doubles the delay between its tries, so it may need twice the time that a webhook was away. */
function mayPass({ message = '', lastTransitionTime = '' }: DeploymentCondition, now: number): boolean {
  return message.includes(UNANSWERED_WEBHOOK) && now - Date.parse(lastTransitionTime) < 2 * WEBHOOK_WAIT_MS;
}

function conditionOf(deployment: Deployment | undefined, type: string) {
  return deployment?.status?.conditions?.find((condition) => condition.type === type);
}

/** Detects a failing rollout from its pods, long before `progressDeadlineSeconds` is over. */
function rolloutWaitReason(
  deployment: Deployment,
  pods: Mirror<Pod>,
  nodes: readonly Node[],
  now: number,
): WaitReason {
  const own = podsOfDeployment(deployment, pods);
  const [outage = ''] = own.filter(isLive).flatMap(({ metadata, spec }) => {
    const why = spec?.nodeName && outageOfNamed(nodes, spec.nodeName);
    return why ? `, and ${metadata?.name} is on ${spec?.nodeName}, which ${why}` : [];
  });
  const failing = own.find((pod) => lastingReason(pod, runningMs(pod, now)));
  const paused = deployment.spec?.paused ? ', and is paused' : '';
  const why = failing ? `, and fails to start: ${fatalReason(failing)}` : outage || paused;
  const isLasting = failing !== undefined || hasRolloutFailed(deployment);
  return { why: `a new version is being rolled out${why}`, isLasting };
}

/** Whether Kubernetes has given the rollout up, as after `progressDeadlineSeconds`. */
export function hasRolloutFailed(deployment: Deployment | undefined): boolean {
  return conditionOf(deployment, 'Progressing')?.status === 'False';
}

/**
 * Explains a refused eviction. A budget that requires all expected pods never allows one.
 * @param refusal with status 429, or 500 for a pod with several budgets, which can never be evicted
 */
export async function budgetWaitReason(
  kube: Kube,
  namespace: string,
  refusal: ApiError,
): Promise<WaitReason> {
  const { api, plural } = RESOURCES.PodDisruptionBudget;
  const { items } = await kube.get<{ items: PodDisruptionBudget[] }>(
    `${api}/namespaces/${namespace}/${plural}`,
  );
  const why = refusal.causes.join('; ') || refusal.message;
  const isLasting = items.some(({ metadata, status }) => {
    const { desiredHealthy = 0, expectedPods = 0 } = status ?? {};
    return why.includes(` ${metadata?.name} `) && expectedPods > 0 && desiredHealthy >= expectedPods;
  });
  return { why, isLasting: isLasting || refusal.status === 500 };
}
