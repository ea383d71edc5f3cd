import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { replicasOwner } from '../../../src/kubernetes/workloads/replicas-owner.ts';
import type { Move } from '../../../src/model/plan.ts';
import { HASH_LABELS, ownerObstacle } from '../../../src/planning/unsupported.ts';
import type { Collected } from '../../cluster/collect.ts';
import { Failure } from '../../terminal/failure.ts';
import { ownersOf, podKey, podsByName } from '../observe/lookup.ts';
import { controllerOf, DELETION_COST, uidOf } from '../observe/pods.ts';

/**
 * How replicas of an owner move.
 * - `scale`: the Deployment gets more replicas for a while; the API server gates them, and we say where they go.
 * - `adopt`: we make the new copy, and the ReplicaSet adopts it in place of the old one. Neither replicas nor template change: for where
 *   pods can't be gated, and where an autoscaler, GitOps or an operator decides about the number of replicas.
 * - `recreate`: the old copy goes first. Its successor is gated and steered.
 */
export type MoveMethod = 'scale' | 'adopt' | 'recreate';

/** One replica on its way. */
export interface PodMove {
  /** `RUN/EPOCH.SLOT.NUMBER`: the new copy has it as an annotation. */
  readonly id: string;
  /** The pod that leaves. */
  readonly name: string;
  readonly uid: string;
  readonly from: string;
  readonly to: string;
  /** The pod's own deletion cost, to restore on undo. */
  readonly cost?: string | undefined;
}

/** All moves of a slot that concern the pods of one controller. */
export interface Group {
  readonly way: MoveMethod;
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
  /** The label that holds `hash`; `pod-template-hash` when absent. */
  readonly hashLabel?: string | undefined;
  readonly minReadySeconds?: number | undefined;
  readonly errands: readonly PodMove[];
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
  const pods = podsByName(collected);
  const found = moves.map((move, i) => {
    const pod = pods.get(podKey(move));
    if (pod === undefined || controllerOf(pod) === undefined)
      throw new Failure(`pod ${podKey(move)} no longer exists`);
    return { move, pod, id: `${slot}.${i}` };
  });
  const groups = [...Map.groupBy(found, ({ pod }) => controllerOf(pod)?.uid).values()].map((own): Group => {
    const isRecreated = own.some(({ move }) => move.mode === 'recreate');
    return {
      ...groupFor(own[0].pod, isRecreated, collected, ungated, contested),
      errands: own.map(({ id, pod, move }) => errandOf(id, pod, move)),
    };
  });
  const obstacles = groups.flatMap((group) => unsupportedReason(group, ungated) ?? []);
  if (obstacles.length > 0) throw new Failure(obstacles.join('\n'));
  return groups;
}

export function hashLabelOf({ hashLabel }: Group): string {
  return hashLabel ?? HASH_LABELS[0];
}

/** Chooses how a pod moves. */
export function groupFor(
  pod: Pod,
  isRecreated: boolean,
  collected: Collected,
  ungated: string | undefined,
  contested: ReadonlySet<string | undefined> = new Set(),
): Group {
  const { namespace = '', labels = {} } = pod.metadata ?? {};
  const { apiVersion = 'v1', kind = 'Pod', name = '', uid = '' } = controllerOf(pod) ?? {};
  const { set, deployment } = ownersOf(collected, pod);
  // Never fight a controller that would reset the replica count.
  const canScale =
    ungated === undefined &&
    deployment !== undefined &&
    !contested.has(deployment.metadata?.uid) &&
    replicasOwner({ ...deployment, kind: 'Deployment' }, collected.all('HorizontalPodAutoscaler')) ===
      undefined;
  const hashLabel = HASH_LABELS.find((label) => set?.spec?.selector?.matchLabels?.[label] !== undefined);
  return {
    way: isRecreated ? 'recreate' : canScale ? 'scale' : 'adopt',
    title: `${namespace}/${deployment?.metadata?.name ?? name}`,
    namespace,
    deployment: deployment && (deployment.metadata?.uid ?? ''),
    revision: deployment && revisionOf(deployment),
    // Other API groups have kinds of the same name, such as OpenKruise's StatefulSet.
    controller: { kind: apiVersion === 'apps/v1' ? kind : `${apiVersion} ${kind}`, name, uid },
    hash: labels[hashLabel ?? HASH_LABELS[0]],
    hashLabel,
    minReadySeconds: set?.spec?.minReadySeconds,
    errands: [],
  };
}

/** Grows with every version that is deployed. */
export function revisionOf({ metadata }: Deployment): string | undefined {
  return metadata?.annotations?.['deployment.kubernetes.io/revision'];
}

export function unsupportedReason(
  { way, title, controller, hash, deployment }: Group,
  ungated: string | undefined,
): string | undefined {
  const obstacle = ownerObstacle(controller.kind, hash !== undefined || deployment !== undefined);
  if (obstacle !== undefined) return `${title}: ${obstacle}`;
  if (way === 'recreate' && ungated !== undefined)
    return `${title}: apply cannot choose the node of a recreated pod ${ungated}`;
  return undefined;
}

function errandOf(id: string, pod: Pod, { replica, from, to }: Move): PodMove {
  return { id, name: replica, uid: uidOf(pod), from, to, cost: pod.metadata?.annotations?.[DELETION_COST] };
}

/** Released names. */
export type { MoveMethod as Way, PodMove as Errand };
