import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { replicasOwner } from '../../../src/kubernetes/replicas-owner.ts';
import type { Move } from '../../../src/model/plan.ts';
import type { Collected } from '../../cluster/collect.ts';
import { Failure } from '../../terminal/failure.ts';
import { controllerOf, uidOf } from '../observe/pods.ts';

/**
 * How replicas of an owner move.
 * - `scale`: the Deployment gets more replicas for a while; the API server gates them, and we say where they go.
 * - `adopt`: we make the new copy, and the ReplicaSet adopts it in place of the old one. Neither replicas nor template change: for where
 *   pods can't be gated, and where an autoscaler, GitOps or an operator decides about the number of replicas.
 * - `recreate`: the old copy goes first. Its successor is gated and steered.
 */
export type Way = 'scale' | 'adopt' | 'recreate';

/** One replica on its way. */
export interface Errand {
  /** `RUN/EPOCH.SLOT.NUMBER`: the new copy has it as an annotation. */
  readonly id: string;
  /** The pod that leaves. */
  readonly name: string;
  readonly uid: string;
  readonly from: string;
  readonly to: string;
}

/** All moves of a slot that concern the pods of one controller. */
export interface Group {
  readonly way: Way;
  /** `shop/web`: the Deployment, or what controls the pods where there is none. */
  readonly title: string;
  readonly namespace: string;
  /** Uid of the Deployment. */
  readonly deployment: string | undefined;
  /** Of the Deployment, as it was when the slot began. */
  readonly revision: string | undefined;
  /** ReplicaSet or StatefulSet. */
  readonly controller: { readonly kind: string; readonly name: string; readonly uid: string };
  /** Label `pod-template-hash` of a ReplicaSet's pods. */
  readonly hash: string | undefined;
  readonly errands: readonly Errand[];
}

/**
 * The moves of a slot by controller.
 * @param slot `RUN/EPOCH.SLOT`: no other slot of the run, nor the same one begun again, has the same
 * @param ungated why the API server can't gate pods, as `without …`; undefined when it can
 * @param contested uids of Deployments whose replicas are not to be changed, whoever sets them
 * @throws Failure when a pod is gone, or there is no way to move it: all of them are named
 */
export function groupsOf(
  moves: readonly Move[],
  slot: string,
  collected: Collected,
  ungated: string | undefined,
  contested: ReadonlySet<string | undefined> = new Set(),
): Group[] {
  const pods = new Map(
    collected.all('Pod').map((pod) => [`${pod.metadata?.namespace}/${pod.metadata?.name}`, pod]),
  );
  const found = moves.map((move, i) => {
    const key = `${move.workload.split('/')[0]}/${move.replica}`;
    const pod = pods.get(key);
    const controller = pod && controllerOf(pod);
    if (pod === undefined || controller === undefined) throw new Failure(`pod ${key} is gone`);
    return { move, pod, controller, id: `${slot}.${i}` };
  });
  const autoscalers = collected.all('HorizontalPodAutoscaler');
  const groups = [...Map.groupBy(found, ({ controller }) => controller.uid).values()].map((own): Group => {
    const [{ pod, controller }] = own;
    const namespace = pod.metadata?.namespace ?? '';
    const deployment = deploymentOf(collected, controller.uid);
    const isRecreated = own.some(({ move }) => move.mode === 'recreate');
    // Who would put the number of replicas back is not to be fought with.
    const canScale =
      ungated === undefined &&
      deployment !== undefined &&
      !contested.has(deployment.metadata?.uid) &&
      replicasOwner({ ...deployment, kind: 'Deployment' }, autoscalers) === undefined;
    return {
      way: isRecreated ? 'recreate' : canScale ? 'scale' : 'adopt',
      title: `${namespace}/${deployment?.metadata?.name ?? controller.name}`,
      namespace,
      deployment: deployment?.metadata?.uid,
      revision: deployment && revisionOf(deployment),
      controller: { kind: controller.kind, name: controller.name, uid: controller.uid },
      hash: pod.metadata?.labels?.['pod-template-hash'],
      errands: own.map(({ id, pod, move }) => errandOf(id, pod, move)),
    };
  });
  const obstacles = groups.flatMap((group) => obstacle(group, ungated) ?? []);
  if (obstacles.length > 0) throw new Failure(obstacles.join('\n'));
  return groups;
}

/** Grows with every version that is deployed. */
export function revisionOf({ metadata }: Deployment): string | undefined {
  return metadata?.annotations?.['deployment.kubernetes.io/revision'];
}

function obstacle({ way, title, controller, hash }: Group, ungated: string | undefined): string | undefined {
  // Without this label nothing tells our copies from those of the ReplicaSet.
  if (controller.kind === 'ReplicaSet' && hash === undefined)
    return `${title}: pods of a ReplicaSet move only where a Deployment has made it`;
  if (way === 'recreate' && ungated !== undefined)
    return `${title}: a pod that is recreated can't be steered ${ungated}`;
  return undefined;
}

function errandOf(id: string, pod: Pod, { replica, from, to }: Move): Errand {
  return { id, name: replica, uid: uidOf(pod), from, to };
}

/** The Deployment of a ReplicaSet. */
function deploymentOf(collected: Collected, uid: string): Deployment | undefined {
  const set = collected.all('ReplicaSet').find(({ metadata }) => metadata?.uid === uid);
  const owner = set?.metadata?.ownerReferences?.find(({ controller }) => controller);
  return collected.all('Deployment').find(({ metadata }) => metadata?.uid === owner?.uid);
}
