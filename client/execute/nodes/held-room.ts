/**
 * Holds the room that a run makes for pending pods. A node stays cordoned while its replicas leave, so that other pods
 * cannot take the room piece by piece. kube-scheduler then binds the pods itself, by priority and age.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Pod } from 'kubernetes-types/core/v1';
import { counted } from '../../../src/model/values/counted.ts';
import { listAll } from '../../cluster/resources.ts';
import type { RunContext } from '../context.ts';
import { isLive, nameOf } from '../observe/pods.ts';
import { type Approval, approvalOf } from '../plan/approval.ts';
import { uncordon } from './cordon.ts';

/** After this long, any new pod that finds no other node may take the room. */
const HOLD_MS = 900_000;
/** The scheduler retries a pod within 10 seconds of a change to a node. */
const BINDING_MS = 30_000;
const INTERVAL_MS = 500;

export function heldNodes({ room }: Approval): string[] {
  return room?.pods.flatMap(({ held }) => held) ?? [];
}

export function isHeld(approval: Approval, node: string, now: number): boolean {
  return now - (approval.at ?? 0) < HOLD_MS && heldNodes(approval).includes(node);
}

/** The pods of a pending workload that existed when the run began: those that it has seen start, and those that wait. */
function podsOf(pods: readonly Pod[], workload: string, at: number): { started: Pod[]; waiting: number } {
  const owner = workload.replace(/(\.pending[a-z0-9]*)?(\.\d+)?$/, '');
  const own = pods.filter(
    (pod) =>
      isLive(pod) &&
      Date.parse(pod.metadata?.creationTimestamp ?? '') <= at &&
      `${nameOf(pod)}-`.startsWith(`${owner}-`),
  );
  const started = own.filter(({ spec, status }) => {
    const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
    // The API server's timestamps are whole seconds.
    return spec?.nodeName && Date.parse(scheduled?.lastTransitionTime ?? '') + 1000 > at;
  });
  return { started, waiting: own.filter(({ spec }) => !spec?.nodeName).length };
}

/**
 * Uncordons the held nodes, those of the smallest pods first, because these could take the room of larger ones. It
 * can be repeated after a crash.
 * @returns what to report, and for a plan of `makeRoom` how many pods still wait although it has a place for them
 */
export async function releaseRoom({
  kube,
  journal,
  lease,
  patience: timeouts,
}: RunContext): Promise<{ lines: string[]; waiting: number }> {
  const { room, at = 0 } = approvalOf(journal.runSpec);
  const wanted = room?.pods ?? [];
  let pods: readonly Pod[] = [];
  const missing = ({ workload, count }: (typeof wanted)[number]): number => {
    // A pod may have been deleted, or have started before the run.
    const { started, waiting } = podsOf(pods, workload, at);
    return Math.min(waiting, Math.max(0, count - started.length));
  };
  for (const [wave, { held }] of wanted.entries()) {
    await uncordon(kube, journal.progress.run, held);
    const isLast = wave === wanted.length - 1;
    if (held.length === 0 && !isLast) continue;
    const end = performance.now() + Math.min(BINDING_MS, timeouts.ready);
    const isDone = (): boolean =>
      wanted.slice(0, wave + 1).every((one) => missing(one) === 0 || (!isLast && one.isSharing));
    for (
      pods = await listAll(kube, 'Pod');
      !isDone() && performance.now() < end;
      pods = await listAll(kube, 'Pod')
    ) {
      await lease.hold();
      await sleep(INTERVAL_MS);
    }
  }
  const started = new Set(wanted.flatMap(({ workload }) => podsOf(pods, workload, at).started));
  const stuck = wanted.filter(missing);
  return {
    lines: [
      ...Array.from(started, (pod) => `Started: ${nameOf(pod)} on ${pod.spec?.nodeName}`),
      ...stuck.map((one) => `Still Pending: ${counted(missing(one), 'pods')} of ${one.workload}`),
    ],
    waiting: room?.isGoal ? stuck.reduce((sum, one) => sum + missing(one), 0) : 0,
  };
}
