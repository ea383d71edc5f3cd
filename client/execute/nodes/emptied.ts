/** Labels the nodes that stay cordoned outside a run, and reopens them. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Node, Pod } from 'kubernetes-types/core/v1';
import { UNTIL } from '../../../src/kubernetes/pins/annotations.ts';
import { throwUnless, throwUnlessDenied, throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { Kube, PatchOperation } from '../../cluster/kube.ts';
import { listPath, objectPath } from '../../cluster/resources.ts';
import { EMPTIED } from '../names.ts';
import { getNode } from '../observe/nodes.ts';
import { moveOf, podsOn, podsWithoutNode } from '../observe/pods.ts';
import {
  awaitsRemoval,
  hasOutstayed,
  isClosing,
  isDeletionCandidate,
  isEmptied,
  isOurCordon,
  isOverdue,
  isTerminating,
  isUnneeded,
  labelPatch,
  stateOf,
} from './emptied-label.ts';
import { isStarved, occupies, pendingPodsReason } from './retention.ts';

const INTERVAL_MS = 3_000;
/** The scheduler retries a pod within 10 seconds. A pod that is still Pending after this needs another node. */
const RETRY_MS = 15_000;

/** How long plans keep a node that has outstayed its time. */
const KEPT_MS = 6 * 3_600_000;

/**
 * @param until when the nodes are reopened if they still exist; never if absent
 * @returns the nodes whose label admission refuses
 */
export async function markEmptied(kube: Kube, names: readonly string[], until?: number): Promise<string[]> {
  const refused: string[] = [];
  for (const name of names) {
    const node = (await getNode(kube, name)) ?? {};
    // A later run must not prolong the wait.
    const isWaiting = stateOf(node) === 'true' && node.metadata?.annotations?.[UNTIL] !== undefined;
    if (isWaiting) continue;
    const patch = labelPatch(node, 'true', until);
    const patched = kube.patch(objectPath('Node', '', name), patch).catch(throwUnless(404));
    if (await patched.then(() => false, throwUnlessDenied)) refused.push(name);
  }
  return refused;
}

/** Cordons a schedulable node until a time, so that its Jobs can end. @returns false if it has changed or admission refuses */
export async function closeNode(kube: Kube, name: string, until: number): Promise<boolean> {
  const node = await getNode(kube, name);
  if (node === undefined || node.spec?.unschedulable || isTerminating(node)) return false;
  const patch = [setCordon(true), ...labelPatch(node, 'closing', until)];
  return patchUnchanged(kube, node, patch).then(Boolean, (error) => !throwUnlessDenied(error));
}

function setCordon(value: boolean): PatchOperation {
  return { op: 'add', path: '/spec/unschedulable', value };
}

/** Keeps a node closed while a command shuts it down. */
export async function unmarkEmptied(kube: Kube, node: Node): Promise<void> {
  if (stateOf(node) === undefined) return;
  await kube
    .patch(objectPath('Node', '', node.metadata?.name ?? ''), labelPatch(node, undefined))
    .catch(throwUnlessOutdated);
}

export async function labelledNodes(kube: Kube): Promise<Node[]> {
  return (
    await kube.get<{ items: Node[] }>(`${listPath('Node')}?labelSelector=${encodeURIComponent(EMPTIED)}`)
  ).items;
}

/** The pods that the scheduler finds no room for. A replacement without a node makes its batch fail instead. */
export async function starvedPods(kube: Kube, since = 0): Promise<Set<Pod>> {
  return new Set(
    (await podsWithoutNode(kube)).filter((pod) => isStarved(pod, since) && moveOf(pod) === undefined),
  );
}

/**
 * Uncordons the nodes whose time is up, and as many others as Pending pods need. Several processes may do this at
 * once: a reopened node's label holds the time for a while, so that all of them count its room first.
 */
export async function reopenEmptied(kube: Kube, say: (line: string) => void): Promise<void> {
  const labelled = (await labelledNodes(kube)).filter((node) => !isTerminating(node));
  const reopened = labelled.filter((node) => kube.now - Number(stateOf(node)) < RETRY_MS);
  const cordoned: Node[] = [];
  for (const node of labelled.filter((each) => !reopened.includes(each)))
    if (await updateState(kube, node, say)) cordoned.push(node);
  const starved = cordoned.length > 0 ? await starvedPods(kube) : new Set<Pod>();
  for (const node of [...reopened, ...cordoned]) {
    if (starved.size === 0) return;
    const { name = '' } = node.metadata ?? {};
    const why = pendingPodsReason(starved, node, await podsOn(kube, name));
    if (why === undefined || reopened.includes(node)) continue;
    const patch = [setCordon(false), ...labelPatch(node, `${Math.round(kube.now)}`)];
    if (await patchUnchanged(kube, node, patch)) say(`Uncordoned ${name}: ${why}`);
  }
}

/** Ends a state whose time or cause is over. @returns whether the node keeps our cordon */
async function updateState(kube: Kube, node: Node, say: (line: string) => void): Promise<boolean> {
  const { name = '' } = node.metadata ?? {};
  // The autoscaler also takes its taint off an empty node that it cannot remove, whose time must still run out.
  const isInUse =
    isUnneeded(node) && !isDeletionCandidate(node) && (await podsOn(kube, name)).some((pod) => occupies(pod));
  if (isInUse || !(awaitsRemoval(node) || isClosing(node))) {
    if (!hasOutstayed(node, kube.now)) await patchUnchanged(kube, node, labelPatch(node, undefined));
    return false;
  }
  if (isOverdue(node, kube.now)) {
    await reopenOverdue(kube, node, say);
    return false;
  }
  // Only a node that was handed to an autoscaler has a time.
  const until = Date.parse(node.metadata?.annotations?.[UNTIL] ?? '');
  if (!until || !isEmptied(node) || !isDeletionCandidate(node)) return isOurCordon(node);
  // Behind a cordon, a pod that needs the node would be Pending long enough for the autoscaler to buy another.
  if (await patchUnchanged(kube, node, [setCordon(false), ...labelPatch(node, 'unneeded', until)]))
    say(`Uncordoned ${name}: the Cluster Autoscaler has tainted it as unneeded`);
  return false;
}

async function reopenOverdue(kube: Kube, node: Node, say: (line: string) => void): Promise<void> {
  const { name } = node.metadata ?? {};
  const [label, why] = awaitsRemoval(node)
    ? [
        labelPatch(node, 'outstayed', kube.now + KEPT_MS),
        'it was not removed in time, so plans keep it for now',
      ]
    : [labelPatch(node, undefined), 'the wait for its Jobs is over'];
  if (await patchUnchanged(kube, node, [setCordon(false), ...label])) say(`Uncordoned ${name}: ${why}`);
}

/** The version test protects a node that an autoscaler has just begun to delete. */
function patchUnchanged(kube: Kube, { metadata }: Node, patch: readonly PatchOperation[]): Promise<unknown> {
  return kube
    .patch(objectPath('Node', '', metadata?.name ?? ''), [
      { op: 'test', path: '/metadata/resourceVersion', value: metadata?.resourceVersion },
      ...patch,
    ])
    .catch(throwUnlessOutdated);
}

/** Runs on every replica until the signal, whether or not there is a run or a hold. */
export async function keepReopening(
  kube: Kube,
  signal: AbortSignal,
  say: (line: string) => void,
): Promise<void> {
  let last: string | undefined;
  do {
    const failure = await reopenEmptied(kube, say).then(
      () => undefined,
      (error: Error) => error.message,
    );
    if (failure !== undefined && failure !== last) say(`Warning: cannot check for Pending pods: ${failure}`);
    last = failure;
  } while (await sleep(INTERVAL_MS, true, { signal }).catch(() => false));
}
