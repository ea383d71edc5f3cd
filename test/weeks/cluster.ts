import type { Node, Pod } from 'kubernetes-types/core/v1';
import { MemoryKube } from '../client/memory-kube.ts';
import type { Random } from '../generate/random.ts';
import { controller, deployment, node, statefulSet } from '../kubernetes/objects.ts';

export const MINUTE = 60_000;
const ZONE = 'topology.kubernetes.io/zone';
const HASH = 'pod-template-hash';
const MAX_NODES = 12;

export interface App {
  readonly name: string;
  readonly kind: 'Deployment' | 'StatefulSet';
  readonly millicores: number;
  /** Set if it has an HPA. */
  readonly maxReplicas?: number | undefined;
  replicas: number;
  revision: number;
  /** Its new pods cannot pull their image. */
  isBroken?: boolean;
}

const isLive = ({ status }: Pod) => status?.phase !== 'Failed';
export const isUp = ({ status }: Node | Pod) =>
  status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false;
export const isUnschedulable = ({ status }: Pod) => status?.conditions?.[0]?.reason === 'Unschedulable';
export const appOf = ({ metadata }: Pod) => metadata?.labels?.['app'] ?? '';
export const nameOf = ({ metadata }: Node | Pod) => metadata?.name ?? '';
const isCopy = ({ metadata }: Pod) => metadata?.annotations?.['restow.dev/move'] !== undefined;
const millicoresOf = ({ spec }: Pod) =>
  Number.parseInt(spec?.containers[0].resources?.requests?.['cpu'] ?? '', 10);

/**
 * A model of the controllers, scheduler and kubelets of a cluster, and of an autoscaler like Karpenter with
 * `WhenEmpty` off. CPU is the only scarce resource, and deleted pods vanish at once.
 */
export class ModelCluster {
  readonly store = new MemoryKube();
  readonly apps: App[] = [];
  /** The nodes whose kubelet refuses replacement pods. */
  readonly refusing = new Set<string>();
  /** Told of each replacement that fails, and of each one that its ReplicaSet adopts. */
  onFailure: (cause: string, pod: Pod) => void = () => undefined;
  onMove: (pod: Pod) => void = () => undefined;
  readonly #random: Random;
  readonly #hasAutoscaler: boolean;
  #agenda: { at: number; act: () => void }[] = [];
  readonly #started = new Set<string | undefined>();
  readonly #written = new Map<string, string>();
  #isLaunching = false;
  #serial = 0;

  constructor(random: Random, hasAutoscaler: boolean) {
    this.#random = random;
    this.#hasAutoscaler = hasAutoscaler;
  }

  get nodes(): Node[] {
    return this.store.all<Node>('nodes');
  }

  get pods(): Pod[] {
    return this.store.all<Pod>('pods');
  }

  get nextEventAt(): number {
    return this.#agenda[0]?.at ?? Infinity;
  }

  after(delay: number, act: () => void): void {
    this.#agenda = [...this.#agenda, { at: Date.now() + delay, act }].sort((a, b) => a.at - b.at);
  }

  playEvents(): void {
    while (this.nextEventAt <= Date.now()) this.#agenda.shift()?.act();
  }

  addNode(
    cores: number,
    name = `node-${++this.#serial}`,
    price = cores / 20,
    zone = `zone-${this.#serial % 3}`,
  ): void {
    const labels = {
      'kubernetes.io/hostname': name,
      [ZONE]: zone,
      ...(this.#hasAutoscaler && { 'karpenter.sh/nodepool': 'default' }),
    };
    const annotations = { 'restow.dev/price-per-hour': `${price}` };
    const made: Node = node(name, { cpu: `${cores}` }, { labels, annotations });
    const finalizers = this.#hasAutoscaler ? ['karpenter.sh/termination'] : [];
    this.store.put({ ...made, metadata: { ...made.metadata, finalizers } });
  }

  setZone(zone: string, status: 'True' | 'Unknown'): void {
    for (const each of this.nodes.filter(({ metadata }) => metadata?.labels?.[ZONE] === zone))
      this.store.put({ ...each, status: { ...each.status, conditions: [{ type: 'Ready', status }] } });
    this.after(5 * MINUTE, () => {
      const down = this.nodes.filter((each) => !isUp(each)).map(nameOf);
      for (const pod of this.pods) if (down.includes(pod.spec?.nodeName ?? '')) this.store.remove(pod);
    });
  }

  /** The millicores that would be left on a node with the pod. */
  roomFor(pod: Pod, host: Node): number {
    const others = this.pods.filter((each) => each.spec?.nodeName === nameOf(host) && isLive(each));
    return [pod, ...others].reduce(
      (free, each) => free - millicoresOf(each),
      1000 * Number(host.status?.allocatable?.['cpu']),
    );
  }

  /** One pass of every controller. */
  reconcile(): void {
    for (const app of this.apps) this.#control(app);
    for (const pod of this.pods)
      if (!pod.spec?.nodeName && !pod.spec?.schedulingGates?.length) this.#schedule(pod);
    for (const pod of this.pods) if (pod.spec?.nodeName && this.#isNew(pod)) this.#start(pod);
    for (const each of this.nodes)
      if (each.metadata?.deletionTimestamp && this.#isNew(each))
        this.after(MINUTE, () => this.store.remove(each));
    if (
      !this.#hasAutoscaler ||
      this.#isLaunching ||
      this.nodes.length >= MAX_NODES ||
      !this.pods.some(isUnschedulable)
    )
      return;
    this.#isLaunching = true;
    this.after(1.5 * MINUTE, () => {
      this.#isLaunching = false;
      this.addNode(4);
    });
  }

  #isNew({ metadata }: Node | Pod): boolean {
    return this.#started.size < this.#started.add(metadata?.uid).size;
  }

  /** A rolling update adds one pod, and deletes an old one when all new ones are Ready. */
  #control(app: App): void {
    const { name, kind, replicas, revision } = app;
    const hash = `${revision}`;
    const owner =
      kind === 'Deployment'
        ? controller('apps/v1', 'ReplicaSet', `${name}-${hash}`, `${name}-${hash}`)
        : controller('apps/v1', kind, name, name);
    const labelled = () =>
      this.pods.filter((pod) => appOf(pod) === name && isLive(pod) && pod.metadata?.labels?.[HASH]);
    for (const pod of labelled().filter(({ metadata }) => !metadata?.ownerReferences?.[0].controller))
      this.onMove(this.store.put({ ...pod, metadata: { ...pod.metadata, ...owner } }));
    const { current = [], old = [] } = Object.groupBy(labelled(), ({ metadata }) =>
      metadata?.labels?.[HASH] === hash ? 'current' : 'old',
    );
    const template = {
      metadata: { labels: { app: name, [HASH]: hash } },
      spec: { containers: [{ name: 'main', resources: { requests: { cpu: `${app.millicores}m` } } }] },
    };
    for (let i = current.length; i < Math.min(replicas, replicas + 1 - old.length); i++) {
      const metadata = {
        ...template.metadata,
        ...owner,
        name: `${name}-p${++this.#serial}`,
        namespace: 'shop',
        creationTimestamp: new Date().toISOString(),
      };
      this.store.put({ kind: 'Pod', metadata, spec: template.spec, status: { phase: 'Pending' } });
    }
    const rank = (pod: Pod) =>
      isUp(pod)
        ? 2 +
          Math.sign(Number(pod.metadata?.annotations?.['controller.kubernetes.io/pod-deletion-cost'] ?? 0))
        : 0;
    const surplus = [
      ...current.toSorted((a, b) => rank(b) - rank(a)).slice(replicas),
      ...old.slice(Math.max(0, replicas - current.filter(isUp).length)),
    ];
    for (const pod of surplus) this.store.remove(pod);
    const ready = [...current, ...old].filter(isUp).length;
    const status = {
      replicas: current.length + old.length,
      updatedReplicas: current.length,
      readyReplicas: ready,
      availableReplicas: ready,
    };
    const state = JSON.stringify([replicas, revision, status]);
    if (this.#written.get(name) === state) return;
    this.#written.set(name, state);
    const spec = { replicas, template, selector: { matchLabels: template.metadata.labels } };
    if (kind === 'StatefulSet')
      return void this.store.put(
        statefulSet(name, [], { set: { metadata: { uid: name }, spec, status } })[0],
      );
    const metadata = { uid: name, annotations: { 'deployment.kubernetes.io/revision': hash } };
    this.store.put(deployment(name, [], { deployment: { metadata, spec, status } })[0]);
    const set = (number: number) => ({
      kind: 'ReplicaSet',
      metadata: {
        name: `${name}-${number}`,
        uid: `${name}-${number}`,
        namespace: 'shop',
        ...controller('apps/v1', kind, name, name),
      },
    });
    this.store.put({
      ...set(revision),
      spec: { ...spec, replicas: current.length },
      status: { replicas: current.length },
    });
    if (old.length === 0) this.store.remove(set(revision - 1));
  }

  /** Takes the nominated node, or else the emptiest. */
  #schedule(pod: Pod): void {
    const fitting = this.nodes
      .filter((each) => isUp(each) && !each.spec?.unschedulable && !each.metadata?.deletionTimestamp)
      .map((each) => ({ name: nameOf(each), room: this.roomFor(pod, each) }))
      .filter(({ room }) => room >= 0)
      .sort((a, b) => b.room - a.room);
    const chosen = fitting.find(({ name }) => name === pod.status?.nominatedNodeName) ?? fitting[0];
    const conditions = [
      { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: 'Insufficient cpu' },
    ];
    if (chosen)
      this.store.put({ ...pod, spec: { ...pod.spec, nodeName: chosen.name }, status: { phase: 'Pending' } });
    else if (!isUnschedulable(pod)) this.store.put({ ...pod, status: { phase: 'Pending', conditions } });
  }

  #start(pod: Pod): void {
    const host = pod.spec?.nodeName ?? '';
    const report = (status: object) => {
      const latest = this.pods.find(({ metadata }) => metadata?.uid === pod.metadata?.uid);
      if (latest) this.store.put({ ...latest, status });
    };
    if (isCopy(pod) && this.refusing.has(host)) {
      this.onFailure(`node ${host}`, pod);
      report({ phase: 'Failed', reason: 'UnexpectedAdmissionError', message: 'Pod was rejected' });
    } else if (isCopy(pod) && this.apps.find(({ name }) => name === appOf(pod))?.isBroken) {
      this.onFailure(`workload ${appOf(pod)}`, pod);
      report({
        phase: 'Pending',
        containerStatuses: [{ name: 'main', state: { waiting: { reason: 'ImagePullBackOff' } } }],
      });
    } else
      this.after(1000 * this.#random.int(10, 120), () =>
        report({ phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }),
      );
  }
}
