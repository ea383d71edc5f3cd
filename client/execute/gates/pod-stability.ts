import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { fatalReason, isReady, uidOf } from '../objects/pods.ts';

/** Disruptions that someone requested, as in a drain. They say nothing about the pod's health. */
const REQUESTED_DISRUPTIONS = new Set(['EvictionByEvictionAPI']);

/**
 * Detects pods that restart, fail or lose readiness during a soak. A new pod has until the end of the soak to become
 * Ready, and a deleted pod is no longer tracked.
 */
export class PodStability {
  readonly #pods = new Map<string, { wasReady: boolean; restarts: number; pod: Pod }>();

  /** Records a pod's latest state, including its deletion. @returns the fault, if any */
  look(pod: Pod): string | undefined {
    const known = this.#pods.get(uidOf(pod));
    const title = `${pod.metadata?.namespace}/${pod.metadata?.name} on ${pod.spec?.nodeName}`;
    const restarts = restartsOf(pod);
    if (pod.metadata?.deletionTimestamp !== undefined) {
      this.#pods.delete(uidOf(pod));
      const why = pod.status?.conditions?.find(({ type }) => type === 'DisruptionTarget');
      return why?.status === 'True' && !REQUESTED_DISRUPTIONS.has(why.reason ?? '')
        ? `${title} was evicted: ${why.message ?? why.reason}`
        : undefined;
    }
    if (!isLive(pod))
      return `${title} has terminated: ${pod.status?.message ?? pod.status?.reason ?? pod.status?.phase}`;
    if (known !== undefined && restarts > known.restarts)
      return `${title} has restarted${restartCause(pod, known.pod)}`;
    if (known?.wasReady && !isReady(pod)) return `${title} is no longer Ready${reasonOf(pod)}`;
    if (known?.wasReady && readySince(pod) !== readySince(known.pod))
      return `${title} was not Ready for a time`;
    this.#pods.set(uidOf(pod), { wasReady: isReady(pod), restarts, pod });
    return undefined;
  }

  /** Stops tracking a pod whose deletion no watch has shown. */
  forget(pod: Pod): undefined {
    this.#pods.delete(uidOf(pod));
  }

  /** Describes the first pod that has not become Ready yet. */
  get unready(): string | undefined {
    const found = [...this.#pods.values()].find(({ wasReady }) => !wasReady)?.pod;
    return found && `${found.metadata?.namespace}/${found.metadata?.name} is not Ready${reasonOf(found)}`;
  }
}

function readySince({ status }: Pod): string | undefined {
  return status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
}

function statusesOf({ status }: Pod) {
  return [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
}

function restartsOf(pod: Pod): number {
  return statusesOf(pod).reduce((sum, { restartCount }) => sum + restartCount, 0);
}

/** Why the container that restarted had ended. */
function restartCause(pod: Pod, before: Pod): string {
  const counts = new Map(statusesOf(before).map(({ name, restartCount }) => [name, restartCount]));
  const one = statusesOf(pod).find(({ name, restartCount }) => restartCount > (counts.get(name) ?? 0));
  const { reason, exitCode } = one?.lastState?.terminated ?? {};
  const how = reason === undefined ? '' : ` (${reason}, exit code ${exitCode})`;
  return `: container ${one?.name}${how}`;
}

function reasonOf(pod: Pod): string {
  const ready = pod.status?.conditions?.find(({ type }) => type === 'Ready');
  const why = fatalReason(pod) ?? ready?.message ?? ready?.reason;
  return why ? `: ${why}` : '';
}
