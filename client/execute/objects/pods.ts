/** Predicates and accessors for live pods. */
import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1';
import type { OwnerReference } from 'kubernetes-types/meta/v1';
import { MOVE } from '../../../src/kubernetes/input/annotations.ts';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { isSealed } from '../../../src/kubernetes/objects/roles.ts';
import { HASH_LABELS } from '../../../src/planning/unsupported.ts';
import type { Kube } from '../../cluster/kube.ts';
import { listAll, listPath, objectPath } from '../../cluster/resources.ts';
import { GATE } from './names.ts';

export function podPath({ metadata }: Pod): string {
  return objectPath('Pod', metadata?.namespace ?? '', metadata?.name ?? '');
}

/** All pods in the cluster that are gated or waiting for the scheduler. */
export async function podsWithoutNode(kube: Kube): Promise<readonly Pod[]> {
  return (await kube.get<{ items: Pod[] }>(`${listPath('Pod')}?fieldSelector=spec.nodeName%3D`)).items;
}

export function podsOn(kube: Kube, node: string): Promise<Pod[]> {
  return listAll(kube, 'Pod', `spec.nodeName=${node}`);
}

export async function podsIn(kube: Kube, namespaces: readonly string[]): Promise<Pod[]> {
  const lists = Array.from(new Set(namespaces), (name) => listAll(kube, 'Pod', `metadata.namespace=${name}`));
  return (await Promise.all(lists)).flat();
}

export function uidOf({ metadata }: Pod): string {
  return metadata?.uid ?? '';
}

export function isReady({ status }: Pod): boolean {
  return status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false;
}

/**
 * Whether the pod has our scheduling gate. The cast is needed because kubernetes-types predates
 * `schedulingGates`.
 */
export function isGated({ spec }: Pod): boolean {
  const { schedulingGates = [] } = (spec ?? {}) as { schedulingGates?: { name: string }[] };
  return schedulingGates.some(({ name }) => name === GATE);
}

/**
 * The id of the move that this pod is the replacement for. The annotation alone proves nothing, because orphans,
 * debug copies and restored pods keep it. They lose their owner references, so a replacement must also have a
 * controller, or the ReplicaSet that Restow gives each copy as its owner.
 */
export function moveOf({ metadata }: Pick<Pod, 'metadata'>): string | undefined {
  const isOwned = metadata?.ownerReferences?.some(
    ({ controller, kind }) => controller || kind === 'ReplicaSet',
  );
  return isOwned ? metadata?.annotations?.[MOVE] : undefined;
}

/** The move in the annotation of a pod that has lost its owner. Restow never removes such a pod. */
export function formerMoveOf(pod: Pod): string | undefined {
  return moveOf(pod) === undefined ? pod.metadata?.annotations?.[MOVE] : undefined;
}

/** The kinds that may stand in as the controller of a gated copy. They control no pods of their own. */
export const STAND_IN_KINDS: readonly string[] = ['Deployment', 'Rollout'];

export function isStandIn(pod: Pick<Pod, 'metadata'>, { kind, controller }: OwnerReference): boolean {
  return controller === true && moveOf(pod) !== undefined && STAND_IN_KINDS.includes(kind);
}

export function controllerOf(pod: Pick<Pod, 'metadata'>): OwnerReference | undefined {
  return pod.metadata?.ownerReferences?.find((owner) => owner.controller && !isStandIn(pod, owner));
}

/** Waiting reasons that the kubelet retries. They often pass, as when a registry or the kubelet limits its pulls. */
const RETRIED_REASONS = [
  'ImagePullBackOff',
  'ErrImagePull',
  'CreateContainerConfigError',
  'CreateContainerError',
];
/** Waiting reasons of a container that will not start without intervention. A crash loop counts after `RESTARTS`. */
const FATAL_REASONS = ['ErrImageNeverPull', 'InvalidImageName'];
/** The kubelet pulls again after 10, 30 and 70 seconds. */
const KUBELET_RETRIES_MS = 90_000;
const RESTARTS = 3;

/** Why the pod does not start, if its status shows that. */
export function fatalReason(pod: Pod): string | undefined {
  return waitingReason(pod, [...FATAL_REASONS, ...RETRIED_REASONS]);
}

/** Whether the pod lacks its image or its configuration. Stopping another pod frees locks and ports, but brings back neither. */
export function lacksImageOrConfig(pod: Pod): boolean {
  const reasons = [...FATAL_REASONS, ...RETRIED_REASONS].filter((each) => each !== 'CreateContainerError');
  return statusesOf(pod).some(({ state }) => reasons.includes(state?.waiting?.reason ?? ''));
}

/** Like `fatalReason`, once waiting is futile. @param failingMs how long the pod has been failing; NaN if unknown */
export function lastingReason(pod: Pod, failingMs: number): string | undefined {
  return failingMs < KUBELET_RETRIES_MS ? waitingReason(pod, FATAL_REASONS) : fatalReason(pod);
}

export function usesHostPort({ spec }: Pod): boolean {
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].some(({ ports = [] }) =>
    ports.some(({ hostPort }) => hostPort),
  );
}

/** Whether any container has started. Between two init containers, none runs. */
export function hasStarted(pod: Pod): boolean {
  return (
    isReady(pod) ||
    pod.status?.phase === 'Running' ||
    statusesOf(pod).some(
      ({ state, lastState }) => state?.running ?? state?.terminated ?? lastState?.terminated,
    )
  );
}

/** Whether the pod has started and has not failed, so that an eviction would lose its progress, such as the replay of a log. */
export function isRunning(pod: Pod): boolean {
  const { phase, initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  if (isReady(pod)) return true;
  const isCrashing = [
    ...initContainerStatuses.filter(({ state }) => state?.terminated?.exitCode),
    ...containerStatuses,
  ].some(({ state, restartCount }) => state?.terminated && restartCount >= RESTARTS);
  return (
    (phase === 'Running' || phase === 'Pending') &&
    hasStarted(pod) &&
    !isCrashing &&
    fatalReason(pod) === undefined
  );
}

export function statusesOf({ status }: Pod): ContainerStatus[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

/** The time since the kubelet took the pod on. */
export function runningMs({ status }: Pod, now: number): number {
  return now - Date.parse(status?.startTime ?? '');
}

function waitingReason(pod: Pod, reasons: readonly string[]): string | undefined {
  for (const { name, state, restartCount } of statusesOf(pod)) {
    const { reason = '', message } = state?.waiting ?? {};
    if (reasons.includes(reason) || (reason === 'CrashLoopBackOff' && restartCount >= RESTARTS))
      return `container ${name}: ${reason}${message ? `, ${message}` : ''}`;
  }
  return undefined;
}

/**
 * Why the kubelet does not run the pod: it refused it (`OutOfcpu`, `SysctlForbidden`), or stopped it under node
 * pressure, for a critical pod or at shutdown. Older kubelets leave a pod that AppArmor blocks Pending.
 */
export function rejectionOf(pod: Pod): string | undefined {
  const { phase, reason, message } = pod.status ?? {};
  if (pod.metadata?.deletionTimestamp !== undefined) return undefined;
  if (isLive(pod) && !(phase === 'Pending' && reason === 'AppArmor')) return undefined;
  return `${reason ?? phase}${message ? `, ${message}` : ''}`;
}

/** The scheduler's message, if it finds no node for the pod. */
export function unschedulable({ spec, status }: Pod): string | undefined {
  // The condition can outlast the binding.
  if (spec?.nodeName !== undefined) return undefined;
  const condition = status?.conditions?.find(({ type }) => type === 'PodScheduled');
  return condition?.reason === 'Unschedulable' ? (condition.message ?? 'unschedulable') : undefined;
}

/** Annotation by which a ReplicaSet chooses among equally healthy pods. */
export const DELETION_COST = 'controller.kubernetes.io/pod-deletion-cost';
export const LOWEST_COST = '-2147483647';

export function nameOf({ metadata }: Pick<Pod, 'metadata'>): string {
  return `${metadata?.namespace}/${metadata?.name}`;
}

/** The claims that a pod mounts, as `namespace/name`. */
export function claimsOf(pod: Pod): string[] {
  return (pod.spec?.volumes ?? []).flatMap(({ name, ephemeral, persistentVolumeClaim: claim }) => {
    if (ephemeral) return `${nameOf(pod)}-${name}`;
    return claim ? `${pod.metadata?.namespace}/${claim.claimName}` : [];
  });
}

/** Ready for at least `minReadySeconds`, as workload controllers count it. */
export function isAvailable(pod: Pod, minReadySeconds: number | undefined, now: number): boolean {
  if (!isReady(pod)) return false;
  return !minReadySeconds || readySince(pod) + minReadySeconds * 1000 <= now;
}

/** When the pod last became Ready, at the latest: timestamps are rounded down to seconds. NaN if it is not Ready. */
export function readySince({ status }: Pod): number {
  const ready = status?.conditions?.find(({ type, status }) => type === 'Ready' && status === 'True');
  return Date.parse(ready?.lastTransitionTime ?? '') + 1000;
}

export function isSealedPod({ metadata }: Pod): boolean {
  return isSealed(Object.entries(metadata?.labels ?? {}));
}

/** Whether the pod is terminating and still within its grace period, whose end is the deletion timestamp. */
export function isInGracePeriod({ metadata }: Pod, now: number): boolean {
  return Date.parse(metadata?.deletionTimestamp ?? '') > now;
}

/** A kubelet kills a pod only when its grace period is over, and then needs time to clean up. */
export const KILL_MS = 120_000;

/** Whether the pod is terminating, and can still be expected to end. */
export function isStopping(pod: Pod, now: number): boolean {
  return isInGracePeriod(pod, now - KILL_MS);
}

/** @param outage what is wrong with the pod's node */
export function terminatingText(pod: Pod, outage?: string): string {
  return `${nameOf(pod)} is still terminating on ${pod.spec?.nodeName}${outage ? `, which ${outage}` : ''}`;
}

/** Whether Restow has created the pod, and no ReplicaSet has adopted it yet. No other live pod is ever deleted. */
export function isOwnCopy(pod: Pod): boolean {
  return moveOf(pod) !== undefined && controllerOf(pod) === undefined;
}

/**
 * Whether the pod is an unadopted copy that may be deleted. Once a copy has the hash label, its ReplicaSet may
 * already be deleting the original for it.
 */
export function isSpareCopy(pod: Pod): boolean {
  const hasHashLabel = HASH_LABELS.some((label) => pod.metadata?.labels?.[label] !== undefined);
  return isOwnCopy(pod) && !hasHashLabel;
}
