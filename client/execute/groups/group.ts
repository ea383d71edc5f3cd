import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { replicasOwner } from '../../../src/kubernetes/objects/replicas-owner.ts';
import { podKey } from '../../../src/later-checks/pod-key.ts';
import type { Move } from '../../../src/model/plan.ts';
import { HASH_LABELS, ownerObstacle } from '../../../src/planning/unsupported.ts';
import type { Collected } from '../../cluster/collect.ts';
import { Failure } from '../../terminal/failure.ts';
import { ownersOf, podsByName } from '../objects/lookup.ts';
import { controllerOf, DELETION_COST, isReady, uidOf } from '../objects/pods.ts';

/**
 * How the pods of a controller move.
 * - `scale`: the Deployment gets extra replicas, which the API server gates and the run steers to their targets.
 * - `adopt`: the run creates a copy, which the ReplicaSet adopts in place of the original. The Deployment is not
 * changed. Needed where pods cannot be gated, or where an autoscaler, GitOps or an operator owns the replica count.
 * Elsewhere `preferAdoption` chooses it for each batch, if it can.
 * - `recreate`: the original is evicted first, and its successor is gated and steered.
 * - `evict`: the original is evicted first, and the scheduler places its successor. Used where pods cannot be gated,
 * and for the pods of an operator.
 */
export type MoveMethod = 'scale' | 'adopt' | 'recreate' | 'evict';

/** Whether the original stops before its successor exists. */
export function stopsFirst(method: MoveMethod): boolean {
  return method === 'recreate' || method === 'evict';
}

export function needsGate({ method }: Pick<Group, 'method'>): boolean {
  return method === 'scale' || method === 'recreate';
}

/** The move of one pod. */
export interface PodMove {
  /** `RUN/EPOCH.BATCH.NUMBER`. The replacement carries it as an annotation. */
  readonly id: string;
  /** Name of the original pod. */
  readonly name: string;
  readonly uid: string;
  readonly from: string;
  readonly to: string;
  /** The pod's own deletion cost, to restore on undo. */
  readonly cost?: string | undefined;
}

/** The moves of one controller's pods in a batch. Journals store it. */
export interface Group {
  readonly method: MoveMethod;
  /** The Deployment, or else the pods' controller, as in `shop/web`. */
  readonly title: string;
  readonly namespace: string;
  /** Uid of the Deployment. */
  readonly deployment: string | undefined;
  /** The Deployment's revision when the batch began. */
  readonly revision: string | undefined;
  /** A ReplicaSet, a StatefulSet, or an operator's custom resource, whose kind has its API version in front. */
  readonly controller: { readonly kind: string; readonly name: string; readonly uid: string };
  /** Label `pod-template-hash` of a ReplicaSet's pods. */
  readonly hash: string | undefined;
  /** The label that holds `hash`; `pod-template-hash` when absent. */
  readonly hashLabel?: string | undefined;
  readonly minReadySeconds?: number | undefined;
  /** The pods of an operator's resource when the batch began. Restow cannot read how many it wants. */
  readonly operatedPods?: number | undefined;
  /** How many of the controller's other pods were not Ready when the batch began, if replacements start first. */
  readonly unready?: number;
  /** Set for members of a replicated group. */
  readonly replicated?: {
    /** For each of their replicated groups, the uids of its pods' controllers. */
    readonly controllers: readonly (readonly string[])[];
    readonly keepsPrimary: boolean;
    /** How long a successor must have been Ready before the next member goes. */
    readonly waitMs: number;
  };
  /** The pod moves. */
  readonly podMoves: readonly PodMove[];
}

/**
 * Groups the moves of a batch by controller.
 * @param batchId the batch's id, `RUN/EPOCH.BATCH`, unique even when a batch is retried
 * @param ungated why the API server cannot gate pods, as `without …`; undefined when it can
 * @param contested uids of Deployments whose replica count must not be changed
 * @throws Failure when a pod is gone, or naming every group that no method can move
 */
export function groupsOf(
  moves: readonly Move[],
  batchId: string,
  collected: Collected,
  ungated: string | undefined,
  contested: ReadonlySet<string | undefined> = new Set(),
): Group[] {
  const pods = podsByName(collected);
  const found = moves.map((move, i) => {
    const pod = pods.get(podKey(move));
    if (pod === undefined || controllerOf(pod) === undefined)
      throw new Failure(`pod ${podKey(move)} no longer exists`);
    return { move, pod, id: `${batchId}.${i}` };
  });
  const moving = new Set(found.map(({ pod }) => pod));
  const unreadyOf = Map.groupBy(
    pods.values().filter((pod) => isLive(pod) && !isReady(pod) && !moving.has(pod)),
    (pod) => controllerOf(pod)?.uid,
  );
  const groups = [...Map.groupBy(found, ({ pod }) => controllerOf(pod)?.uid).values()].map(
    (members): Group => {
      const isRecreated = members.some(({ move }) => move.mode === 'recreate');
      const unready = unreadyOf.get(controllerOf(members[0].pod)?.uid)?.length;
      return {
        ...(unready && !isRecreated && { unready }),
        ...groupFor(members[0].pod, isRecreated, collected, ungated, contested),
        podMoves: members.map(({ id, pod, move }) => podMoveOf(id, pod, move)),
      };
    },
  );
  const obstacles = groups.flatMap((group) => unsupportedReason(group) ?? []);
  if (obstacles.length > 0) throw new Failure(obstacles.join('\n'));
  return groups;
}

export function hashLabelOf({ hashLabel }: Group): string {
  return hashLabel ?? HASH_LABELS[0];
}

/** The group of a pod's controller, with its move method and no moves yet. */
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
  // Scaling is no option if another controller would reset the replica count.
  const canScale =
    ungated === undefined &&
    deployment !== undefined &&
    !contested.has(deployment.metadata?.uid) &&
    replicasOwner({ ...deployment, kind: 'Deployment' }, collected.all('HorizontalPodAutoscaler')) ===
      undefined;
  const hashLabel = HASH_LABELS.find((label) => set?.spec?.selector?.matchLabels?.[label] !== undefined);
  const isOperated = isRecreated && apiVersion.includes('.');
  const isOwn = (each: Pod) => controllerOf(each)?.uid === uid && isLive(each);
  return {
    ...(isOperated && { operatedPods: collected.all('Pod').filter(isOwn).length }),
    method: isRecreated
      ? ungated === undefined && !isOperated
        ? 'recreate'
        : 'evict'
      : canScale
        ? 'scale'
        : 'adopt',
    title: `${namespace}/${deployment?.metadata?.name ?? name}`,
    namespace,
    deployment: deployment && (deployment.metadata?.uid ?? ''),
    revision: deployment && revisionOf(deployment),
    // Other API groups have kinds of the same name, such as OpenKruise's StatefulSet.
    controller: { kind: apiVersion === 'apps/v1' ? kind : `${apiVersion} ${kind}`, name, uid },
    hash: labels[hashLabel ?? HASH_LABELS[0]],
    hashLabel,
    minReadySeconds: set?.spec?.minReadySeconds,
    podMoves: [],
  };
}

/** The revision increases with every rollout, including a rollback. */
export function revisionOf({ metadata }: Deployment): string | undefined {
  return metadata?.annotations?.['deployment.kubernetes.io/revision'];
}

export function unsupportedReason(group: Group): string | undefined {
  const cause = unsupportedCause(group);
  return cause && `${group.title}: ${cause}`;
}

/** The same without the group's title. */
export function unsupportedCause({ controller, hash, deployment, operatedPods }: Group): string | undefined {
  if (operatedPods) return undefined;
  return ownerObstacle(controller.kind, hash !== undefined || deployment !== undefined);
}

function podMoveOf(id: string, pod: Pod, { replica, from, to }: Move): PodMove {
  return { id, name: replica, uid: uidOf(pod), from, to, cost: pod.metadata?.annotations?.[DELETION_COST] };
}
