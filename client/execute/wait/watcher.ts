import type { Deployment, ReplicaSet, StatefulSet } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { throwUnless } from '../../cluster/api-error.ts';
import { objectPath } from '../../cluster/resources.ts';
import type { BatchContext } from '../context/context.ts';
import { type Group, type PodMove, revisionOf } from '../groups/group.ts';
import { nodesOfPods, podsInGroup } from '../groups/indexes.ts';
import { isSettled } from '../groups/owners.ts';
import type { Observed, Stage } from '../groups/step.ts';
import {
  controllerOf,
  fatalReason,
  isAvailable,
  isGated,
  isReady,
  lastingReason,
  moveOf,
  rejectionOf,
  runningMs,
  uidOf,
  unschedulable,
} from '../objects/pods.ts';
import { asObserved, asUnready, readyNodes } from '../objects/serving.ts';
import { surgeOf } from '../objects/surge-mark.ts';
import { KeyedListeners } from './keyed-listeners.ts';

const POD_LISTENERS = new KeyedListeners<Pod>(keysOfPod);
const DEPLOYMENT_LISTENERS = new KeyedListeners<Deployment>(({ metadata }) => [metadata?.uid]);

/** A ReplicaSet reacts to a new replica count within this time. */
const RESET_REACTION_MS = 3_000;
/** A younger pod that is not Ready is probably still starting. */
const STARTING_MS = 60_000;

/** Tracks the pods and the Deployment of one group, and when they last changed. */
export class Watcher {
  readonly #batch: BatchContext;
  readonly #group: Group;
  readonly #keys: readonly (string | undefined)[];
  readonly #pods = new Map<string, Pod>();
  /** The uids of the pods that existed at the start. */
  readonly #initial: ReadonlySet<string>;
  /** When each pod was first seen, by uid. */
  /** When each pod first failed to start, by uid and the API server's clock. */
  readonly #failingSince = new Map<string, number>();
  readonly #unsubscribers: (() => void)[];
  #wake: () => void = () => undefined;
  /** When the pods or the Deployment last changed, by `performance.now()`. */
  changed = performance.now();
  /** How often the replica count was reset while the run had extra replicas. */
  overruled = 0;
  /** A replacement that its kubelet has refused or stopped. It is kept, because a StatefulSet deletes it at once. */
  rejected: Pod | undefined;
  #resetAt = Number.NEGATIVE_INFINITY;
  #extra = 0;
  #controllerReplicas: number | undefined;
  /** Set while the run itself removes its extra replicas, which must not count as a reset. */
  isShrinking = false;

  constructor(batch: BatchContext, group: Group) {
    this.#batch = batch;
    this.#group = group;
    this.#controllerReplicas = group.operatedPods;
    this.#keys = [group.controller?.uid, ...group.podMoves.map(({ id }) => id)];
    const pods = podsInGroup(batch.pods, group);
    this.#initial = new Set(pods.map(uidOf));
    for (const pod of pods) this.#onPodChange(pod);
    this.#unsubscribers = [
      POD_LISTENERS.add(batch.pods, this.#keys, (pod) => this.#onPodChange(pod)),
      DEPLOYMENT_LISTENERS.add(batch.deployments, [group.deployment], () => this.#onDeploymentChange()),
    ];
    this.#onDeploymentChange();
  }

  get deployment(): Deployment | undefined {
    return this.#batch.deployments.get(this.#group.deployment ?? '');
  }

  /** Reads the size of a StatefulSet or of an Argo Rollout's ReplicaSet, which no watch covers. */
  async refresh(): Promise<void> {
    const { deployment, controller, namespace, hashLabel, operatedPods } = this.#group;
    if (operatedPods) return;
    const kind = controller.kind === 'StatefulSet' ? 'StatefulSet' : 'ReplicaSet';
    if (deployment !== undefined || (kind === 'ReplicaSet' && hashLabel === undefined)) return;
    const { metadata, spec } =
      (await this.#batch.kube
        .get<ReplicaSet | StatefulSet>(objectPath(kind, namespace, controller.name))
        .catch(throwUnless(404))) ?? {};
    // A controller that is being deleted creates no more pods.
    this.#controllerReplicas = metadata?.deletionTimestamp ? 0 : (spec?.replicas ?? 0);
  }

  /**
   * The group's current state, for `nextSteps`. A deleted or scaled-to-zero owner counts as a finished
   * rollout.
   */
  look(isQuiet: boolean, isBlocked: boolean, stage?: Stage): Observed {
    this.#forgetLeavers();
    const { deployment } = this;
    const mark = deployment && surgeOf(deployment, this.#batch.run);
    const isOwnerGone =
      this.#controllerReplicas === 0 ||
      (this.#group.deployment !== undefined &&
        (!deployment?.spec?.replicas || deployment.metadata?.deletionTimestamp !== undefined));
    const healthy = readyNodes(nodesOfPods(this.#batch.nodes, this.#pods.values()));
    // An undo keeps a Ready copy for any replica that is down.
    const ignored = stage === 'undo' ? [] : this.#ignoredPods();
    const replicas = deployment?.spec?.replicas ?? this.#controllerReplicas;
    return {
      replicas: replicas && replicas - ignored.length,
      evictsOriginals: ignored.length > 0 || this.#batch.drainPolicy?.gracePeriodSeconds !== undefined,
      extra: mark?.extra ?? 0,
      isMarked: mark !== undefined,
      isDisturbed: performance.now() - this.#resetAt < RESET_REACTION_MS,
      isBlocked,
      rollout: isOwnerGone ? 'through' : deployment && rolloutOf(this.#group, deployment),
      pods: [...this.#pods.values()]
        .filter((pod) => !ignored.includes(pod))
        .map((pod) => this.#effective(pod, healthy, stage)),
      isQuiet,
    };
  }

  /** A pod that has lost its owner has none of the group's keys any more, so no listener reports that change. */
  #forgetLeavers(): void {
    for (const [uid, known] of this.#pods) {
      const pod = this.#batch.pods.get(uid);
      if (pod === known || pod === undefined || keysOfPod(pod).some((key) => this.#keys.includes(key)))
        continue;
      this.#pods.delete(uid);
      this.changed = performance.now();
    }
  }

  /** Replicas that were down before the batch. It keeps as many pods Ready as it found, and does not wait for these. */
  #ignoredPods(): Pod[] {
    const { podMoves, unready = 0 } = this.#group;
    const isOld = ({ metadata }: Pod): boolean =>
      this.#batch.kube.now - Date.parse(metadata?.creationTimestamp ?? '') > STARTING_MS;
    return [...this.#pods.values()]
      .filter((pod) => isLive(pod) && !isReady(pod) && !isGated(pod))
      .filter((pod) => !podMoves.some(({ id, uid }) => uid === uidOf(pod) || id === moveOf(pod)))
      .filter((pod) => isOld(pod) || (fatalReason(pod) ?? unschedulable(pod)) !== undefined)
      .slice(0, unready);
  }

  /** As `asObserved`. A pod is also terminating once the run has removed it, and Ready only when Available. */
  #effective(pod: Pod, healthy: ReadonlySet<string>, stage: Stage | undefined): Pod {
    const { sentAway, kube } = this.#batch;
    const { podMoves, minReadySeconds } = this.#group;
    const observed = asObserved(sentAway.has(uidOf(pod)) ? asTerminating(pod) : pod, healthy);
    // Originals, and all pods during an undo, are exempt from minReadySeconds. As unready pods they would be
    // removed at once, although they serve traffic.
    const isExempt = stage === 'undo' || podMoves.some(({ uid }) => uid === uidOf(pod));
    return isExempt || isAvailable(pod, minReadySeconds, kube.now) ? observed : asUnready(observed);
  }

  /** Resolves at the next change, or after the timeout. */
  next(milliseconds: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, milliseconds);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  /** Why a pod will not start, once the kubelet has had its retries. */
  startFailure(pod: Pod): string | undefined {
    const { now } = this.#batch.kube;
    if (fatalReason(pod) === undefined) return undefined;
    // A pod from before a resume may have been failing all along.
    const since =
      this.#failingSince.get(uidOf(pod)) ?? now - (this.#initial.has(uidOf(pod)) ? runningMs(pod, now) : 0);
    this.#failingSince.set(uidOf(pod), since);
    return lastingReason(pod, now - since);
  }

  end(): void {
    for (const unsubscribe of this.#unsubscribers) unsubscribe();
    this.#wake();
  }

  #onPodChange(pod: Pod): void {
    const uid = pod.metadata?.uid ?? '';
    // A kubelet may refuse the successor of an evicted pod before the run has marked it.
    const isUnmarked = this.#group.method === 'evict' && !this.#initial.has(uid);
    const isReplacement = ({ id, to }: PodMove) =>
      id === moveOf(pod) || (isUnmarked && to === pod.spec?.nodeName);
    if (rejectionOf(pod) !== undefined && this.#group.podMoves.some(isReplacement)) this.rejected ??= pod;
    if (this.#batch.pods.get(uid) === undefined) this.#pods.delete(uid);
    else this.#pods.set(uid, pod);
    this.#notify();
  }

  #onDeploymentChange(): void {
    const mark = this.deployment && surgeOf(this.deployment, this.#batch.run);
    // A GitOps controller may remove the annotation along with the extra replicas.
    const isReset = this.#extra > 0 && !mark?.extra && !this.isShrinking;
    if (isReset || mark?.extra === 0) this.#resetAt = performance.now();
    if (isReset) this.overruled++;
    this.#extra = mark?.extra ?? 0;
    this.#notify();
  }

  #notify(): void {
    this.changed = performance.now();
    this.#wake();
  }
}

/** Whether a rollout has begun since the batch did. The revision also increases when an old template returns. */
export function rolloutOf({ revision }: Group, deployment: Deployment): Observed['rollout'] {
  if (revision === undefined || revisionOf(deployment) === revision) return undefined;
  return isSettled(deployment) ? 'through' : 'under-way';
}

function keysOfPod(pod: Pod): (string | undefined)[] {
  return [controllerOf(pod)?.uid, moveOf(pod) ?? ''];
}

function asTerminating(pod: Pod): Pod {
  return {
    ...pod,
    metadata: { ...pod.metadata, deletionTimestamp: pod.metadata?.deletionTimestamp ?? 'now' },
  };
}
