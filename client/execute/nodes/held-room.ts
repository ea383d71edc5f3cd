/**
 * Holds the room that a run makes for pending pods. A node stays cordoned while its replicas leave, so that other pods
 * cannot take the room piece by piece. After a plain uncordon the pod with the shortest back-off would win, so the
 * cordon gives way to a taint that only the intended pods tolerate. kube-scheduler binds them itself.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { namespaceOf } from '../../../src/later-checks/pod-key.ts';
import { ownerOfPart } from '../../../src/model/replicas/owners.ts';
import { counted } from '../../../src/model/values/counted.ts';
import { ApiError, throwUnlessDenied } from '../../cluster/api-error.ts';
import { type Collected, collect } from '../../cluster/collect.ts';
import type { Kube } from '../../cluster/kube.ts';
import type { RunContext } from '../context/context.ts';
import { type Approval, approvalOf } from '../journal/approval.ts';
import type { RunRoom } from '../journal/room.ts';
import { ownersOf } from '../objects/lookup.ts';
import { ROOM } from '../objects/names.ts';
import { controllerOf, nameOf, podPath, podsIn, uidOf } from '../objects/pods.ts';
import { markNode } from './apply-marks.ts';
import { uncordon } from './cordon.ts';

/** After this long, any new pod that finds no other node may take the room. */
const HOLD_MS = 900_000;
/** The scheduler retries a pod within 10 seconds of a change to a node. */
const BINDING_MS = 60_000;
const INTERVAL_MS = 1_000;

export function heldNodes({ room }: Approval): readonly string[] {
  return room?.held ?? [];
}

export function isHeld(approval: Approval, node: string, now: number): boolean {
  return now - (approval.at ?? 0) < HOLD_MS && heldNodes(approval).includes(node);
}

/** The uids of each pending workload's pods that existed when the run began. A workload is named after their owner. */
function membersOf(collected: Collected, { pods }: RunRoom, at: number): Map<string, Set<string>> {
  const byOwner = Map.groupBy(
    collected.all('Pod').filter(({ metadata }) => Date.parse(metadata?.creationTimestamp ?? '') <= at),
    (pod) => {
      const controller = controllerOf(pod);
      const above = controller?.kind === 'ReplicaSet' && controllerOf(ownersOf(collected, pod).set ?? {});
      return `${pod.metadata?.namespace}/${(above || controller || pod.metadata)?.name}`;
    },
  );
  return new Map(
    pods.map(({ workload }) => {
      const own = byOwner.get(workload) ?? byOwner.get(ownerOfPart(workload));
      return [workload, new Set(own?.map(uidOf))];
    }),
  );
}

/** The members that the run has seen start, and those that wait. */
function podsOf(
  pods: readonly Pod[],
  members: ReadonlySet<string> | undefined,
  at: number,
): { started: Pod[]; waiting: Pod[] } {
  const own = pods.filter((pod) => isLive(pod) && members?.has(uidOf(pod)));
  const started = own.filter(({ spec, status }) => {
    const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
    // The API server's timestamps are whole seconds.
    return spec?.nodeName && Date.parse(scheduled?.lastTransitionTime ?? '') + 1000 > at;
  });
  return { started, waiting: own.filter(({ spec }) => !spec?.nodeName) };
}

/** Tolerations may be added to a pod that exists. @returns false if the run may not change the pod, or it is gone */
async function tolerate(kube: Kube, pod: Pod, value: string): Promise<boolean> {
  const { tolerations } = pod.spec ?? {};
  if (tolerations?.some((each) => each.key === ROOM && each.value === value)) return true;
  const toleration = { key: ROOM, value, effect: 'NoSchedule' };
  const add = tolerations
    ? { path: '/spec/tolerations/-', value: toleration }
    : { path: '/spec/tolerations', value: [toleration] };
  try {
    await kube.patch(podPath(pod), [
      { op: 'test', path: '/metadata/uid', value: pod.metadata?.uid },
      { op: 'add', ...add },
    ]);
    return true;
  } catch (error) {
    if (error instanceof ApiError && error.status >= 400 && error.status < 500) return false;
    throw error;
  }
}

/** Opens each held node to its own pods, the oldest of each workload. A node without any opens to all. */
async function handOver(
  kube: Kube,
  run: string,
  { pods, held }: RunRoom,
  waitingOf: (workload: string) => Pod[],
): Promise<void> {
  const taintValue = (node: string): string => `${run}-${held.indexOf(node)}`;
  const ageOf = ({ metadata }: Pod): string => `${metadata?.creationTimestamp} ${metadata?.name}`;
  const claimed = new Set<Pod>();
  const reserved = new Set<string>();
  for (const { workload, nodes } of pods) {
    const waiting = waitingOf(workload).sort((a, b) => (ageOf(a) < ageOf(b) ? -1 : 1));
    for (const node of nodes.filter((each) => held.includes(each))) {
      const pod = waiting.find((each) => !claimed.has(each));
      if (pod && claimed.add(pod) && (await tolerate(kube, pod, taintValue(node)))) reserved.add(node);
    }
  }
  for (const node of held) {
    const isTainted =
      reserved.has(node) &&
      !(await markNode(kube, node, 'holdRoom', { run, room: taintValue(node) }).then(
        () => false,
        throwUnlessDenied,
      ));
    if (!isTainted) await uncordon(kube, run, [node]);
  }
}

/**
 * Lets the pending pods start, and then opens the held nodes to all. It can be repeated after a crash.
 * @returns what to report, and for a plan of `makeRoom` how many pods still wait although it has a place for them
 */
export async function releaseRoom({
  kube,
  journal,
  lease,
  patience: timeouts,
}: RunContext): Promise<{ lines: string[]; waiting: number }> {
  const { room, at = 0 } = approvalOf(journal.runSpec);
  if (room === undefined) return { lines: [], waiting: 0 };
  const { run } = journal.progress;
  const collected = await collect(kube);
  const members = membersOf(collected, room, at);
  await handOver(
    kube,
    run,
    room,
    (workload) => podsOf(collected.all('Pod'), members.get(workload), at).waiting,
  );
  const namespaces = room.pods.map(namespaceOf);
  const observe = async () => {
    const all = await podsIn(kube, namespaces);
    return room.pods.map(({ workload, nodes }) => {
      const { started, waiting } = podsOf(all, members.get(workload), at);
      // A pod may have been deleted, or have started before the run.
      return {
        workload,
        started,
        missing: Math.min(waiting.length, Math.max(0, nodes.length - started.length)),
      };
    });
  };
  const end = performance.now() + Math.min(BINDING_MS, timeouts.ready);
  let seen = await observe();
  while (seen.some(({ missing }) => missing > 0) && performance.now() < end) {
    await lease.hold();
    await sleep(INTERVAL_MS);
    seen = await observe();
  }
  await uncordon(kube, run, room.held);
  const stuck = seen.filter(({ missing }) => missing > 0);
  return {
    lines: [
      ...Array.from(
        new Set(seen.flatMap(({ started }) => started)),
        (pod) => `Started: ${nameOf(pod)} on ${pod.spec?.nodeName}`,
      ),
      ...stuck.map(({ workload, missing }) => `Still Pending: ${counted(missing, 'pods')} of ${workload}`),
    ],
    waiting: room.isGoal ? stuck.reduce((sum, { missing }) => sum + missing, 0) : 0,
  };
}
