import { createHash } from 'node:crypto';
import type { Deployment, ReplicaSet } from 'kubernetes-types/apps/v1';
import type { Node, Pod } from 'kubernetes-types/core/v1';
import type { VolumeAttachment } from 'kubernetes-types/storage/v1';
import { MOVE } from '../../../src/kubernetes/annotations.ts';
import type { Kube, PatchOperation } from '../../cluster/kube.ts';
import type { Mirror } from '../../cluster/mirror.ts';
import { objectPath } from '../../cluster/resources.ts';
import { DELETION_COST, LOWEST_COST } from '../decide/adopt/steps.ts';
import { surgePatch } from '../decide/scale/surge-mark.ts';
import type { Step } from '../decide/step.ts';
import type { Lease } from '../journal/lease.ts';
import { GATE } from '../names.ts';
import { podPath, uidOf } from '../observe/pods.ts';
import type { Errand, Group } from '../plan/group.ts';
import { annotate, annotationPath } from './annotate.ts';

/** What steps are made with. */
export interface Hands {
  readonly kube: Kube;
  readonly lease: Lease;
  readonly run: string;
  readonly pods: Mirror<Pod>;
  readonly deployments: Mirror<Deployment>;
  readonly nodes: Mirror<Node>;
  /** As they were when the slot began. */
  readonly attachments: readonly VolumeAttachment[];
  /** Uids of pods that we have sent away: a watch may say so only later. */
  readonly sentAway: Set<string>;
  /** Uids of pods that are being sent to a node, and which: a watch may say so only later. */
  readonly steered: Map<string, string>;
  /** To whoever waits with us. */
  readonly say: (line: string) => void;
}

/**
 * One step, as one write or two. Each tests what it was decided on, so that it may be sent twice, late, or by two holders of the lease: then
 * it is refused (`ApiError.isOutdated`), and the next look at the cluster decides anew.
 */
export async function act(hands: Hands, group: Group, step: Step): Promise<void> {
  const { kube, pods } = hands;
  switch (step.do) {
    case 'scale':
      return scale(hands, group, step.extra);
    case 'steer':
      return steer(hands, step.pod, step.errand);
    case 'release':
      return pods.put(await kube.patch(podPath(step.pod), withoutGate(step.pod)));
    case 'evict':
      await evict(kube, step.pod);
      hands.sentAway.add(uidOf(step.pod));
      return;
    case 'make':
      return make(hands, group, step.errand, step.before);
    case 'adopt': {
      // The ReplicaSet takes what its selector selects. A second time changes nothing.
      const path = '/metadata/labels/pod-template-hash';
      return pods.put(
        await kube.patch(podPath(step.pod), [...sameUid(step.pod), { op: 'add', path, value: group.hash }]),
      );
    }
    case 'delete':
      // Only the copy that is meant: one that was made again has another uid.
      await kube.delete(podPath(step.pod), { preconditions: { uid: uidOf(step.pod) } });
      hands.sentAway.add(uidOf(step.pod));
      return;
    case 'cheapen':
      return pods.put(
        await kube.patch(podPath(step.pod), [...sameUid(step.pod), ...cost(step.pod, step.isCheap)]),
      );
  }
}

async function scale({ kube, lease, run, deployments }: Hands, group: Group, extra: number): Promise<void> {
  const deployment = deployments.get(group.deployment ?? '');
  if (deployment === undefined) return;
  const path = objectPath('Deployment', group.namespace, deployment.metadata?.name ?? '');
  deployments.put(await kube.patch(path, surgePatch(deployment, { run, epoch: lease.epoch, extra })));
}

/**
 * The scheduler tries the nominated node first and takes it if the pod fits there. Unlike a node selector this leaves no trace that would
 * keep the pod, or the node, for ever. Killed between the two writes, the pod is still gated, and is nominated anew.
 */
async function steer({ kube, pods }: Hands, pod: Pod, { id, to }: Errand): Promise<void> {
  await kube.patch(`${podPath(pod)}/status`, [
    ...sameUid(pod),
    { op: 'add', path: '/status/nominatedNodeName', value: to },
  ]);
  pods.put(await kube.patch(podPath(pod), [...withoutGate(pod), ...annotate(pod.metadata, MOVE, id)]));
}

/** The gate is tested where it stands: whoever opens it first, the second is refused. */
export function withoutGate(pod: Pod): PatchOperation[] {
  const { schedulingGates = [] } = (pod.spec ?? {}) as { schedulingGates?: { name: string }[] };
  const path = `/spec/schedulingGates/${schedulingGates.findIndex(({ name }) => name === GATE)}`;
  return [...sameUid(pod), { op: 'test', path: `${path}/name`, value: GATE }, { op: 'remove', path }];
}

function sameUid(pod: Pod): PatchOperation[] {
  return [{ op: 'test', path: '/metadata/uid', value: uidOf(pod) }];
}

/** Disruption budgets are the API server's to keep. Of a name that has come back, as a StatefulSet's does, only the old pod is meant. */
export async function evict(kube: Kube, pod: Pod): Promise<void> {
  await kube.create(`${podPath(pod)}/eviction`, {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name: pod.metadata?.name, namespace: pod.metadata?.namespace },
    deleteOptions: { preconditions: { uid: uidOf(pod) } },
  });
}

function cost({ metadata }: Pod, isCheap: boolean): readonly PatchOperation[] {
  return isCheap
    ? annotate(metadata, DELETION_COST, LOWEST_COST)
    : [{ op: 'remove', path: annotationPath(DELETION_COST) }];
}

/** Its name follows from the errand: made twice, the second is told that it exists (409). */
export async function make(
  { kube, pods }: Pick<Hands, 'kube' | 'pods'>,
  { namespace, controller }: Group,
  errand: Errand,
  before = 0,
): Promise<void> {
  const set = await kube.get<ReplicaSet>(objectPath('ReplicaSet', namespace, controller.name));
  const { metadata, spec } = set.spec?.template ?? {};
  const { 'pod-template-hash': _, ...labels } = metadata?.labels ?? {};
  const suffix = createHash('sha256').update(`${errand.id} ${before}`).digest('hex').slice(0, 8);
  const pod = {
    metadata: {
      name: `${controller.name}-${suffix}`,
      labels,
      annotations: { ...metadata?.annotations, [MOVE]: errand.id },
    },
    spec: { ...spec, schedulingGates: [{ name: GATE }] },
  };
  pods.put(await kube.create(`/api/v1/namespaces/${namespace}/pods`, pod));
}
