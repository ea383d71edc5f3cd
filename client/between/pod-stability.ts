import type { Pod } from 'kubernetes-types/core/v1';
import { hopeless, isLive, isReady, uidOf } from '../execute/observe/pods.ts';

/** Somebody drains or scales: none of these is a sign that pods are not well where they are. */
const MEANT = new Set(['EvictionByEvictionAPI']);

/**
 * Watches whether pods stay as well as they are. What was Ready once must stay so, and nothing may restart. Pods that come meanwhile, as for
 * somebody who scales up, have time until the end; pods that others send away are no longer looked at.
 */
export class Steadiness {
  readonly #pods = new Map<string, { wasReady: boolean; restarts: number; pod: Pod }>();

  /** @param pod as it is now, also once it is gone @returns what is wrong, or undefined */
  look(pod: Pod): string | undefined {
    const known = this.#pods.get(uidOf(pod));
    const title = `${pod.metadata?.namespace}/${pod.metadata?.name} on ${pod.spec?.nodeName}`;
    const restarts = restartsOf(pod);
    if (pod.metadata?.deletionTimestamp !== undefined) {
      this.#pods.delete(uidOf(pod));
      const why = pod.status?.conditions?.find(({ type }) => type === 'DisruptionTarget');
      return why?.status === 'True' && !MEANT.has(why.reason ?? '')
        ? `${title} was evicted: ${why.message ?? why.reason}`
        : undefined;
    }
    if (!isLive(pod))
      return `${title} has terminated: ${pod.status?.message ?? pod.status?.reason ?? pod.status?.phase}`;
    if (known !== undefined && restarts > known.restarts)
      return `${title} has restarted${lastWords(pod, known.pod)}`;
    if (known?.wasReady && !isReady(pod)) return `${title} is no longer Ready${reasonOf(pod)}`;
    this.#pods.set(uidOf(pod), { wasReady: isReady(pod), restarts, pod });
    return undefined;
  }

  /** The first that has not become Ready yet. */
  get unready(): string | undefined {
    const found = [...this.#pods.values()].find(({ wasReady }) => !wasReady)?.pod;
    return found && `${found.metadata?.namespace}/${found.metadata?.name} is not Ready${reasonOf(found)}`;
  }
}

function statusesOf({ status }: Pod) {
  return [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
}

function restartsOf(pod: Pod): number {
  return statusesOf(pod).reduce((sum, { restartCount }) => sum + restartCount, 0);
}

/** Why the container that restarted had ended. */
function lastWords(pod: Pod, before: Pod): string {
  const counts = new Map(statusesOf(before).map(({ name, restartCount }) => [name, restartCount]));
  const one = statusesOf(pod).find(({ name, restartCount }) => restartCount > (counts.get(name) ?? 0));
  const { reason, exitCode } = one?.lastState?.terminated ?? {};
  const how = reason === undefined ? '' : ` (${reason}, exit code ${exitCode})`;
  return `: container ${one?.name}${how}`;
}

function reasonOf(pod: Pod): string {
  const ready = pod.status?.conditions?.find(({ type }) => type === 'Ready');
  const why = hopeless(pod) ?? ready?.message ?? ready?.reason;
  return why ? `: ${why}` : '';
}
