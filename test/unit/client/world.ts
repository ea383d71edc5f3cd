import type { Pod } from 'kubernetes-types/core/v1';
import type { Group } from '../../../client/execute/groups/group.ts';
import type { Observed, Step } from '../../../client/execute/groups/step.ts';
import { GATE } from '../../../client/execute/objects/names.ts';
import {
  controllerOf,
  DELETION_COST,
  isGated,
  isReady,
  LOWEST_COST,
  moveOf,
  uidOf,
} from '../../../client/execute/objects/pods.ts';
import { MOVE } from '../../../src/kubernetes/input/annotations.ts';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import type { Random } from '../../generate/random.ts';
import { OWNED_COPY } from '../kubernetes/objects.ts';

/**
 * A simulated Deployment whose controllers lag: the ReplicaSet acts on an old view, pods start slowly, and the client
 * may restart at any step. It covers the orders of events that are rare on the real control planes of `test/suites/cluster`.
 */
export class World {
  /** The initial replica count. */
  readonly given: number;
  replicas: number;
  /** The value of the surge annotation. */
  mark: { wanted: number; extra: number } | undefined;
  pods: Pod[] = [];
  isArmed = true;
  #isDisturbed = false;
  /** A budget allows no eviction. */
  isBlocked = false;
  readonly #random: Random;
  /** The ReplicaSet's cached view. */
  #seen = { replicas: 0, wanted: 0, live: new Set<string>() };
  #made = 0;

  constructor(random: Random, nodes: readonly string[]) {
    this.#random = random;
    this.given = nodes.length;
    this.replicas = nodes.length;
    for (const node of nodes) this.pods.push(pod(`old-${this.#made++}`, { node, isReady: true }));
    this.look();
  }

  get live(): Pod[] {
    return this.pods.filter(isLive);
  }

  /** The pods that the ReplicaSet counts. */
  get owned(): Pod[] {
    return this.live.filter((each) => controllerOf(each) !== undefined);
  }

  get ready(): Pod[] {
    return this.owned.filter(isReady);
  }

  /** Another actor sets the replica count. */
  set(replicas: number): void {
    // The client notices a reset only if it loses extra replicas by it.
    this.#isDisturbed ||= this.extra > 0;
    this.replicas = replicas;
    this.look();
  }

  /** The run's extra replicas; none once another actor has set the count. */
  get extra(): number {
    const { wanted, extra } = this.mark ?? { wanted: 0, extra: 0 };
    return this.replicas === wanted + extra ? extra : 0;
  }

  /** The owner's replica count. */
  get wanted(): number {
    return this.replicas - this.extra;
  }

  /** The pods that must be Ready. A scale-up counts only once the ReplicaSet has seen it. */
  get least(): number {
    return Math.min(this.wanted, this.#seen.wanted);
  }

  get observed(): Observed {
    const isDone = this.live.every((each) => isReady(each) || isGated(each));
    const isQuiet = isDone && this.owned.length === this.replicas && this.#isSeen;
    return {
      replicas: this.replicas,
      extra: this.extra,
      isMarked: this.mark !== undefined,
      isDisturbed: this.#isDisturbed,
      isBlocked: this.isBlocked,
      pods: this.pods,
      isQuiet,
    };
  }

  get #isSeen(): boolean {
    const { replicas, live } = this.#seen;
    return replicas === this.replicas && this.owned.every((each) => live.has(uidOf(each)));
  }

  look(): void {
    this.#seen = { replicas: this.replicas, wanted: this.wanted, live: new Set(this.owned.map(uidOf)) };
  }

  /** Like `manageReplicas`: creates missing pods, or deletes unscheduled ones first, then unready ones, then any. */
  control(): void {
    const { replicas, live } = this.#seen;
    const known = this.owned.filter((each) => live.has(uidOf(each)));
    const more = replicas - live.size;
    for (let i = 0; i < more; i++) this.pods.push(pod(`new-${this.#made++}`, { isGated: this.isArmed }));
    const rank = (each: Pod) => {
      if (each.spec?.nodeName === undefined) return 0;
      if (!isReady(each)) return 1;
      return each.metadata?.annotations?.[DELETION_COST] === LOWEST_COST ? 2 : 3;
    };
    const first = this.#random.shuffled(known).sort((a, b) => rank(a) - rank(b));
    if (more < 0) for (const each of first.slice(0, -more)) this.remove(each);
    // The ReplicaSet waits to see its own writes before it acts again.
    if (more !== 0) this.look();
    this.#isDisturbed = false;
  }

  remove(gone: Pod): void {
    this.pods = this.pods.filter((each) => each !== gone);
  }

  /** The scheduler or the kubelet advances one pod. */
  run(): void {
    const [next] = this.#random.shuffled(this.live.filter((each) => !isReady(each) && !isGated(each)));
    if (next === undefined) return;
    const { spec, status } = next;
    Object.assign(
      next,
      spec?.nodeName === undefined
        ? { spec: { ...spec, nodeName: status?.nominatedNodeName ?? 'anywhere' } }
        : { status: { conditions: [{ type: 'Ready', status: 'True' }] } },
    );
  }

  /** The client's cleanup after a batch. */
  disarm(): void {
    this.isArmed = false;
    for (const pod of this.live.filter(isGated)) this.make({ do: 'release', pod });
  }

  make(step: Step): void {
    const { wanted } = this;
    switch (step.do) {
      case 'scale':
        this.mark = step.extra === 0 ? undefined : { wanted, extra: step.extra };
        this.replicas = wanted + step.extra;
        return;
      case 'evict':
        if (!this.isBlocked) this.remove(step.pod);
        return;
      case 'release':
      case 'steer':
        Object.assign(step.pod, { spec: { containers: [] } });
        if (step.do === 'release') return;
        Object.assign(step.pod, { status: { nominatedNodeName: step.podMove.to } });
        step.pod.metadata = { ...step.pod.metadata, annotations: { [MOVE]: step.podMove.id } };
        return;
      case 'mark':
        step.pod.metadata = { ...step.pod.metadata, annotations: { [MOVE]: step.podMove.id } };
        return;
      case 'make': {
        const made = pod(`own-${this.#made++}`, { isGated: true });
        const annotations = { [MOVE]: step.podMove.id };
        // A move's copy has a fixed name, so a second one is refused.
        if (this.live.filter((each) => moveOf(each) === step.podMove.id).length > step.before) return;
        this.pods.push({ ...made, metadata: { uid: uidOf(made), annotations, ...OWNED_COPY } });
        return;
      }
      case 'adopt':
        step.pod.metadata = { ...step.pod.metadata, ownerReferences: OWNED };
        return;
      case 'delete':
        this.remove(step.pod);
        return;
      case 'cheapen': {
        const { [DELETION_COST]: _, ...annotations } = step.pod.metadata?.annotations ?? {};
        if (step.isCheap) annotations[DELETION_COST] = LOWEST_COST;
        step.pod.metadata = { ...step.pod.metadata, annotations };
      }
    }
  }
}

const OWNED = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-1', uid: 'r', controller: true }];

function pod(uid: string, given: { node?: string; isReady?: boolean; isGated?: boolean }): Pod {
  const gates = given.isGated ? { schedulingGates: [{ name: GATE }] } : {};
  return {
    metadata: { uid, name: uid, ownerReferences: OWNED },
    spec: { containers: [], ...(given.node && { nodeName: given.node }), ...gates } as Pod['spec'],
    ...(given.isReady && { status: { conditions: [{ type: 'Ready', status: 'True' }] } }),
  } as Pod;
}

export function groupOf(world: World, count: number, method: Group['method']): Group {
  return {
    method,
    title: 'shop/web',
    namespace: 'shop',
    deployment: 'd',
    revision: undefined,
    controller: { kind: 'ReplicaSet', name: 'web-1', uid: 'r' },
    hash: '1',
    podMoves: world.pods.slice(0, count).map((old, i) => ({
      id: `run/0.${i}`,
      name: uidOf(old),
      uid: uidOf(old),
      from: old.spec?.nodeName ?? '',
      to: `to-${i}`,
    })),
  };
}
