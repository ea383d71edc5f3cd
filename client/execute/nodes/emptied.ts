/** The nodes that the agent leaves cordoned carry a label, by which it and the sweeper reopen them for Pending pods. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Node, Pod } from 'kubernetes-types/core/v1';
import { throwUnless, throwUnlessDenied, throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { Kube, PatchOperation } from '../../cluster/kube.ts';
import { listAll, listPath, objectPath } from '../../cluster/resources.ts';
import { EMPTIED } from '../names.ts';
import { getNode } from '../observe/nodes.ts';
import { moveOf, podsWithoutNode } from '../observe/pods.ts';
import { isStarved, pendingPodsReason } from './retention.ts';

const LABEL_PATH = `/metadata/labels/${EMPTIED.replace('/', '~1')}`;
const INTERVAL_MS = 3_000;
/** The scheduler retries a pod within 10 seconds. A pod that is still Pending after this needs another node. */
const RETRY_MS = 15_000;

/** @returns the nodes whose label admission refuses */
export async function markEmptied(kube: Kube, names: readonly string[]): Promise<string[]> {
  const refused: string[] = [];
  for (const name of names) {
    const labels = (await getNode(kube, name))?.metadata?.labels;
    const add = labels
      ? { path: LABEL_PATH, value: 'true' }
      : { path: '/metadata/labels', value: { [EMPTIED]: 'true' } };
    const patched = kube.patch(objectPath('Node', '', name), [{ op: 'add', ...add }]).catch(throwUnless(404));
    if (await patched.then(() => false, throwUnlessDenied)) refused.push(name);
  }
  return refused;
}

/** Keeps a node closed while a command shuts it down. */
export async function unmarkEmptied(kube: Kube, { metadata }: Node): Promise<void> {
  if (metadata?.labels?.[EMPTIED] === undefined) return;
  await kube
    .patch(objectPath('Node', '', metadata.name ?? ''), [{ op: 'remove', path: LABEL_PATH }])
    .catch(throwUnlessOutdated);
}

async function labelledNodes(kube: Kube): Promise<Node[]> {
  return (
    await kube.get<{ items: Node[] }>(`${listPath('Node')}?labelSelector=${encodeURIComponent(EMPTIED)}`)
  ).items;
}

/** The nodes that the agent has left cordoned, and that nobody has begun to delete. */
export async function emptiedNodes(kube: Kube): Promise<Node[]> {
  return (await labelledNodes(kube)).filter((node) => isOurCordon(node) && !node.metadata?.deletionTimestamp);
}

/** Whoever uncordons a node and cordons it again becomes the field's manager. */
function isOurCordon({ metadata, spec }: Node): boolean {
  const managers = (metadata?.managedFields ?? []).filter(({ fieldsV1 }) =>
    JSON.stringify(fieldsV1 ?? {}).includes('"f:unschedulable"'),
  );
  return (
    spec?.unschedulable === true &&
    metadata?.labels?.[EMPTIED] === 'true' &&
    managers.every(({ manager }) => manager === 'kubectl-restow')
  );
}

/** The pods that the scheduler finds no room for. A replacement without a node makes its batch fail instead. */
export async function starvedPods(kube: Kube, since = 0): Promise<Set<Pod>> {
  return new Set(
    (await podsWithoutNode(kube)).filter((pod) => isStarved(pod, since) && moveOf(pod) === undefined),
  );
}

/**
 * Uncordons as many emptied nodes as Pending pods need. Several processes may do this at once: a reopened node's
 * label holds the time for a while, so that all of them count its room first.
 */
export async function reopenEmptied(kube: Kube, say: (line: string) => void): Promise<void> {
  const labelled = await labelledNodes(kube);
  const cordoned = labelled.filter(isOurCordon);
  const reopened = labelled.filter(
    ({ metadata }) => kube.now - Number(metadata?.labels?.[EMPTIED]) < RETRY_MS,
  );
  for (const node of labelled.filter((each) => !cordoned.includes(each) && !reopened.includes(each)))
    await patchUnchanged(kube, node, [{ op: 'remove', path: LABEL_PATH }]);
  const starved = cordoned.length > 0 ? await starvedPods(kube) : new Set<Pod>();
  for (const node of [...reopened, ...cordoned]) {
    if (starved.size === 0) return;
    const { name = '' } = node.metadata ?? {};
    const why = pendingPodsReason(starved, node, await listAll(kube, 'Pod', `spec.nodeName=${name}`));
    if (why === undefined || reopened.includes(node)) continue;
    const patched = await patchUnchanged(kube, node, [
      { op: 'add', path: '/spec/unschedulable', value: false },
      { op: 'add', path: LABEL_PATH, value: `${Math.round(kube.now)}` },
    ]);
    if (patched) say(`Uncordoned ${name}: ${why}`);
  }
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
