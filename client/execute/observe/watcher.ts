import type { Deployment, ReplicaSet } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { throwUnless } from '../../cluster/api-error.ts';
import { objectPath } from '../../cluster/resources.ts';
import type { BatchContext } from '../context.ts';
import { surgeOf } from '../decide/scale/surge-mark.ts';
import type { Observed, Stage } from '../decide/step.ts';
import { type Group, revisionOf } from '../plan/group.ts';
import { outageOf } from './nodes.ts';
import { isSettled } from './owners.ts';
import { controllerOf, isAvailable, moveOf, uidOf } from './pods.ts';

/** A ReplicaSet reacts to a new replica count within this time. */
const DISTURBED_MS = 3_000;

/** Tracks the pods and the Deployment of one group, and when they last changed. */
export class Watcher {
  readonly #batch: BatchContext;
  readonly #group: Group;
  readonly #pods = new Map<string, Pod>();
  readonly #ends: (() => void)[];
  #wake: () => void = () => undefined;
  changed = performance.now();
  /** How often the replica count was reset while the run had extra replicas. */
  overruled = 0;
  #disturbed = Number.NEGATIVE_INFINITY;
  #extra = 0;
  #setReplicas: number | undefined;
  /** The run itself has asked to end the surge. */
  isShrinking = false;

  constructor(batch: BatchContext, group: Group) {
    this.#batch = batch;
    this.#group = group;
    const ids = new Set(group.errands.map(({ id }) => id));
    const concerns = (pod: Pod) =>
      controllerOf(pod)?.uid === group.controller.uid || ids.has(moveOf(pod) ?? '');
    for (const pod of batch.pods.all) if (concerns(pod)) this.#keep(pod);
    this.#ends = [
      batch.pods.onChange((pod) => {
        if (concerns(pod)) this.#keep(pod);
      }),
      batch.deployments.onChange(({ metadata }) => {
        if (metadata?.uid === group.deployment) this.#count();
      }),
    ];
    this.#count();
  }

  get deployment(): Deployment | undefined {
    return this.#batch.deployments.get(this.#group.deployment ?? '');
  }

  /** Reads the size of a StatefulSet or of an Argo Rollout's ReplicaSet, which no watch covers. */
  async refresh(): Promise<void> {
    const { deployment, controller, namespace, hashLabel } = this.#group;
    const kind = controller.kind === 'StatefulSet' ? 'StatefulSet' : 'ReplicaSet';
    if (deployment !== undefined || (kind === 'ReplicaSet' && hashLabel === undefined)) return;
    const path = objectPath(kind, namespace, controller.name);
    this.#setReplicas =
      (await this.#batch.kube.get<ReplicaSet>(path).catch(throwUnless(404)))?.spec?.replicas ?? 0;
  }

  look(isQuiet: boolean, isBlocked: boolean, stage?: Stage): Observed {
    const { deployment } = this;
    const mark = deployment && surgeOf(deployment);
    const isOwnerGone =
      this.#setReplicas === 0 ||
      (this.#group.deployment !== undefined &&
        (!deployment?.spec?.replicas || deployment.metadata?.deletionTimestamp !== undefined));
    const healthy = new Set(
      [...this.#batch.nodes.all].flatMap((node) => (outageOf(node) ? [] : [node.metadata?.name])),
    );
    return {
      replicas: deployment?.spec?.replicas ?? this.#setReplicas,
      extra: mark?.extra ?? 0,
      isMarked: mark !== undefined,
      isDisturbed: performance.now() - this.#disturbed < DISTURBED_MS,
      isBlocked,
      rollout: isOwnerGone ? 'through' : deployment && rolloutOf(this.#group, deployment),
      pods: [...this.#pods.values()].map((pod) => this.#effective(pod, healthy, stage)),
      isQuiet,
    };
  }

  /** Decisions count a pod as Ready only once it is Available on a live node: its own status outlasts a lost node. */
  #effective(pod: Pod, healthy: ReadonlySet<string | undefined>, stage: Stage | undefined): Pod {
    const { sentAway, kube } = this.#batch;
    const { errands: podMoves, minReadySeconds, way: method } = this.#group;
    if (sentAway.has(uidOf(pod))) return terminating(pod);
    // These would be evicted at once if they counted as unready, although they serve traffic.
    const isExempt =
      stage === 'undo' ? method === 'recreate' : podMoves.some(({ uid }) => uid === uidOf(pod));
    if (healthy.has(pod.spec?.nodeName) && (isExempt || isAvailable(pod, minReadySeconds, kube.now)))
      return pod;
    const conditions = pod.status?.conditions?.filter(({ type }) => type !== 'Ready') ?? [];
    return { ...pod, status: { ...pod.status, conditions } };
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

  end(): void {
    for (const end of this.#ends) end();
    this.#wake();
  }

  #keep(pod: Pod): void {
    const uid = pod.metadata?.uid ?? '';
    if (this.#batch.pods.get(uid) === undefined) this.#pods.delete(uid);
    else this.#pods.set(uid, pod);
    this.#tell();
  }

  #count(): void {
    const mark = this.deployment && surgeOf(this.deployment);
    // A reconciler may remove the annotation along with the extra replicas.
    const isReset = this.#extra > 0 && !mark?.extra && !this.isShrinking;
    if (isReset || mark?.extra === 0) this.#disturbed = performance.now();
    if (isReset) this.overruled++;
    this.#extra = mark?.extra ?? 0;
    this.#tell();
  }

  #tell(): void {
    this.changed = performance.now();
    this.#wake();
  }
}

/** Whether a rollout has begun since the batch did. The revision also increases when an old template returns. */
export function rolloutOf({ revision }: Group, deployment: Deployment): Observed['rollout'] {
  if (revision === undefined || revisionOf(deployment) === revision) return undefined;
  return isSettled(deployment) ? 'through' : 'under-way';
}

function terminating(pod: Pod): Pod {
  return {
    ...pod,
    metadata: { ...pod.metadata, deletionTimestamp: pod.metadata?.deletionTimestamp ?? 'now' },
  };
}
