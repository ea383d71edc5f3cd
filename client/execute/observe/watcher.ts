import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import type { Hands } from '../act/act.ts';
import { surgeOf } from '../decide/scale/surge-mark.ts';
import type { Observed } from '../decide/step.ts';
import { type Group, revisionOf } from '../plan/group.ts';
import { isSettled } from './owners.ts';
import { controllerOf, moveOf, uidOf } from './pods.ts';

/** Within so long a ReplicaSet has done what it was told. */
const DISTURBED_MS = 3_000;

/** What concerns a group, and when it last changed. */
export class Watcher {
  readonly #hands: Hands;
  readonly #group: Group;
  readonly #pods = new Map<string, Pod>();
  readonly #seen = new Map<string, number>();
  readonly #ends: (() => void)[];
  #wake: () => void = () => undefined;
  changed = performance.now();
  /** How often somebody has set the replicas while we had made the Deployment larger. */
  overruled = 0;
  #disturbed = Number.NEGATIVE_INFINITY;
  #extra = 0;

  constructor(hands: Hands, group: Group) {
    this.#hands = hands;
    this.#group = group;
    const ids = new Set(group.errands.map(({ id }) => id));
    const concerns = (pod: Pod) =>
      controllerOf(pod)?.uid === group.controller.uid || ids.has(moveOf(pod) ?? '');
    for (const pod of hands.pods.all) if (concerns(pod)) this.#keep(pod);
    this.#ends = [
      hands.pods.onChange((pod) => {
        if (concerns(pod)) this.#keep(pod);
      }),
      hands.deployments.onChange(({ metadata }) => {
        if (metadata?.uid === group.deployment) this.#count();
      }),
    ];
    this.#count();
  }

  get deployment(): Deployment | undefined {
    return this.#hands.deployments.get(this.#group.deployment ?? '');
  }

  look(isQuiet: boolean, isBlocked: boolean): Observed {
    const { sentAway } = this.#hands;
    const { deployment } = this;
    const mark = deployment && surgeOf(deployment);
    return {
      replicas: deployment?.spec?.replicas,
      extra: mark?.extra ?? 0,
      isMarked: mark !== undefined,
      isDisturbed: performance.now() - this.#disturbed < DISTURBED_MS,
      isBlocked,
      rollout: deployment && rolloutOf(this.#group, deployment),
      pods: [...this.#pods.values()].map((pod) => (sentAway.has(uidOf(pod)) ? terminating(pod) : pod)),
      isQuiet,
    };
  }

  /** The next change from now on, or the end of the time. */
  next(milliseconds: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, milliseconds);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  ageOf({ metadata }: Pod): number {
    return performance.now() - (this.#seen.get(metadata?.uid ?? '') ?? performance.now());
  }

  end(): void {
    for (const end of this.#ends) end();
    this.#wake();
  }

  #keep(pod: Pod): void {
    const uid = pod.metadata?.uid ?? '';
    if (!this.#seen.has(uid)) this.#seen.set(uid, performance.now());
    if (this.#hands.pods.get(uid) === undefined) this.#pods.delete(uid);
    else this.#pods.set(uid, pod);
    this.#tell();
  }

  #count(): void {
    const mark = this.deployment && surgeOf(this.deployment);
    if (mark?.extra === 0) this.#disturbed = performance.now();
    if (mark?.extra === 0 && this.#extra > 0) this.overruled++;
    this.#extra = mark?.extra ?? 0;
    this.#tell();
  }

  #tell(): void {
    this.changed = performance.now();
    this.#wake();
  }
}

/** The Deployment controller counts versions, also when an old one comes back. */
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
