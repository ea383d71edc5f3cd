/** Assigns usage to Deployments and StatefulSets, including that of pods which they have since replaced. */
import type { Deployment, StatefulSet } from 'kubernetes-types/apps/v1';
import type { Container, Pod, PodSpec } from 'kubernetes-types/core/v1';
import type { ObjectIndex } from '../object-index.ts';
import type { Reading } from './readings.ts';

export interface Owner {
  readonly kind: 'Deployment' | 'StatefulSet';
  readonly namespace: string;
  readonly name: string;
  readonly object: Deployment | StatefulSet;
  readonly pods: Pod[];
  /** Readings of pods that no longer exist. */
  readonly ended: Reading[];
}

/** The API server cuts a generated name to this length before it adds five characters. */
const MAX_PREFIX = 58;

export class UsageByOwner {
  readonly #owners = new Map<string, Owner>();
  readonly #ownerOfPod = new Map<string, Owner | undefined>();
  readonly #readings: ReadonlyMap<string, readonly Reading[]>;

  constructor(index: ObjectIndex, readings: readonly Reading[]) {
    this.#readings = Map.groupBy(readings, ({ namespace, pod }) => `${namespace}/${pod}`);
    for (const kind of ['Deployment', 'StatefulSet'] as const)
      for (const object of index.all(kind)) {
        const { namespace = 'default', name = '' } = object.metadata ?? {};
        this.#owners.set(`${kind} ${namespace}/${name}`, {
          kind,
          namespace,
          name,
          object,
          pods: [],
          ended: [],
        });
      }
    for (const pod of index.all('Pod')) {
      const { namespace = 'default', name } = pod.metadata ?? {};
      const { kind, name: ownerName } = index.ownerOf(pod) ?? {};
      const owner = this.find(kind, namespace, ownerName);
      this.#ownerOfPod.set(`${namespace}/${name}`, owner);
      owner?.pods.push(pod);
    }
    const longNamed = this.all.filter(({ kind, name }) => kind === 'Deployment' && name.length > 46);
    for (const reading of readings)
      if (reading.isHistory && !this.#ownerOfPod.has(`${reading.namespace}/${reading.pod}`))
        this.#addEnded(reading, longNamed);
  }

  get all(): Owner[] {
    return [...this.#owners.values()];
  }

  find(kind: unknown, namespace: unknown, name: unknown): Owner | undefined {
    return this.#owners.get(`${kind} ${namespace}/${name}`);
  }

  ownerOf(namespace: string, pod: string | undefined): Owner | undefined {
    return this.#ownerOfPod.get(`${namespace}/${pod}`);
  }

  /** A reading without a namespace counts for every pod of its name. */
  ofPod(namespace: string, pod: string | undefined): Reading[] {
    return [namespace, ''].flatMap((each) => this.#readings.get(`${each}/${pod}`) ?? []);
  }

  ofOwner({ namespace, pods, ended }: Owner): Reading[] {
    return [...pods.flatMap(({ metadata }) => this.ofPod(namespace, metadata?.name)), ...ended];
  }

  /** Only the name of an ended pod is known. Its containers must match too, since a Job's pods are named alike. */
  #addEnded(reading: Reading, longNamed: readonly Owner[]): void {
    const { namespace, pod } = reading;
    const isCutFrom = (owner: Owner): boolean =>
      owner.namespace === namespace && pod.startsWith(`${owner.name}-`.slice(0, MAX_PREFIX));
    const owner =
      this.find('StatefulSet', namespace, /^(.+)-\d+$/.exec(pod)?.[1]) ??
      this.find('Deployment', namespace, /^(.+)-[a-z0-9]{1,10}-[a-z0-9]{5}$/.exec(pod)?.[1]) ??
      (pod.length === MAX_PREFIX + 5 ? longNamed.find(isCutFrom) : undefined);
    const names = runningContainers(owner?.pods[0]?.spec).map(({ name }) => name);
    const containers = reading.containers.filter(({ name = '' }) => names.includes(name));
    if (containers.length > 0) owner?.ended.push({ ...reading, containers });
  }
}

export function isSidecar(initContainer: Container): boolean {
  return initContainer.restartPolicy === 'Always';
}

/** The containers that run for the pod's whole life. */
export function runningContainers(spec: PodSpec | undefined): Container[] {
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? []).filter(isSidecar)];
}
