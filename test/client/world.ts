import type { Pod } from 'kubernetes-types/core/v1';
import type { Observed, Step } from '../../client/execute/decide/step.ts';
import { GATE } from '../../client/execute/names.ts';
import {
  controllerOf,
  DELETION_COST,
  isGated,
  isLive,
  isReady,
  LOWEST_COST,
  moveOf,
  uidOf,
} from '../../client/execute/observe/pods.ts';
import type { Group } from '../../client/execute/plan/group.ts';
import { MOVE } from '../../src/kubernetes/pins/annotations.ts';
import type { Random } from '../generate/random.ts';

/**
 * A Deployment in a cluster whose parts all lag behind: its ReplicaSet acts on what it saw some time ago, pods take their time, and whoever
 * makes the steps may begin anew at any moment. What the real ones do is tested in `test/cluster`; here are the orders that are rare there.
 */
export class World {
  /** As many as there were at the start. */
  readonly given: number;
  replicas: number;
  /** What our annotation says. */
  mark: { wanted: number; extra: number } | undefined;
  pods: Pod[] = [];
  isArmed = true;
  #isDisturbed = false;
  /** A budget allows no eviction. */
  isBlocked = false;
  readonly #random: Random;
  /** What the ReplicaSet has seen. */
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

  /** What the ReplicaSet counts. */
  get owned(): Pod[] {
    return this.live.filter((each) => controllerOf(each) !== undefined);
  }

  get ready(): Pod[] {
    return this.owned.filter(isReady);
  }

  /** Somebody else does, of whom the ReplicaSet hears soon. */
  set(replicas: number): void {
    this.replicas = replicas;
    this.#isDisturbed = true;
    this.look();
  }

  /** By how many it is larger for us; none once somebody else has set the replicas. */
  get extra(): number {
    const { wanted, extra } = this.mark ?? { wanted: 0, extra: 0 };
    return this.replicas === wanted + extra ? extra : 0;
  }

  /** As many as the owner wants. */
  get wanted(): number {
    return this.replicas - this.extra;
  }

  /** As many as must be Ready: a ReplicaSet that has not heard of more yet knows no better. */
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

  /** As `manageReplicas` does: makes what is missing, or deletes what has no node, then what is not Ready, then any. */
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
    // It waits for what it has done itself before it acts again.
    if (more !== 0) this.look();
    this.#isDisturbed = false;
  }

  remove(gone: Pod): void {
    this.pods = this.pods.filter((each) => each !== gone);
  }

  /** Of scheduler and kubelet: one pod gets further. */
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

  /** As the client does in the end. */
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
        Object.assign(step.pod, { status: { nominatedNodeName: step.errand.to } });
        step.pod.metadata = { ...step.pod.metadata, annotations: { [MOVE]: step.errand.id } };
        return;
      case 'make': {
        const made = pod(`own-${this.#made++}`, { isGated: true });
        const annotations = { [MOVE]: step.errand.id };
        // The same errand has the same name: a second one is refused.
        if (this.live.filter((each) => moveOf(each) === step.errand.id).length > step.before) return;
        this.pods.push({ ...made, metadata: { uid: uidOf(made), annotations } });
        return;
      }
      case 'adopt':
        step.pod.metadata = { ...step.pod.metadata, ownerReferences: OWNED };
        return;
      case 'delete':
        this.remove(step.pod);
        return;
      case 'cheapen': {
        const annotations = step.isCheap ? { [DELETION_COST]: LOWEST_COST } : {};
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

export function groupOf(world: World, count: number, way: Group['way']): Group {
  return {
    way,
    title: 'shop/web',
    namespace: 'shop',
    deployment: 'd',
    revision: undefined,
    controller: { kind: 'ReplicaSet', name: 'web-1', uid: 'r' },
    hash: '1',
    errands: world.pods.slice(0, count).map((old, i) => ({
      id: `run/0.${i}`,
      name: uidOf(old),
      uid: uidOf(old),
      from: old.spec?.nodeName ?? '',
      to: `to-${i}`,
    })),
  };
}
