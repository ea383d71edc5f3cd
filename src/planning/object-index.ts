import type { ObjectMeta, OwnerReference } from 'kubernetes-types/meta/v1';
import { type JsonRecord, recordAt, recordsIn } from '../input/record.ts';
import { isService } from '../kubernetes/input/add-ons.ts';
import { type Kind, type Kinds, kindNamed } from '../kubernetes/input/kinds.ts';
import { withTargetTypes } from '../kubernetes/input/load-balancers.ts';
import { describesNodeGroups } from '../kubernetes/input/prune.ts';
import { isUsageObject, type UsageKind } from '../kubernetes/input/usage-objects.ts';
import { replicasOf } from '../model/replicas/replicas.ts';
import type { Workload } from '../model/snapshot.ts';

interface Owned {
  readonly metadata?: ObjectMeta;
}

/** The objects of a List that `toSnapshot` has accepted, by kind and by name. */
export class ObjectIndex {
  /** NodePools and the autoscaler's status. */
  readonly groups: readonly JsonRecord[];
  /** Usage samples, histories and recommendations. */
  readonly usageObjects: readonly JsonRecord[];
  readonly services: readonly JsonRecord[];
  readonly #byKind: ReadonlyMap<string | undefined, readonly unknown[]>;
  readonly #byName = new Map<string, Owned>();

  constructor(list: unknown) {
    const items = recordsIn(recordAt(list)['items']);
    this.groups = items.filter(describesNodeGroups);
    this.usageObjects = items.filter(isUsageObject);
    this.services = withTargetTypes(
      items.filter(isService),
      items.filter(({ kind }) => kind === 'TargetGroupBinding'),
    );
    this.#byKind = Map.groupBy(items, ({ apiVersion, kind }) => kindNamed(String(apiVersion), String(kind)));
    for (const kind of ['Pod', 'ReplicaSet', 'Deployment'] as const)
      for (const object of this.all(kind)) {
        const { namespace = 'default', name } = object.metadata ?? {};
        this.#byName.set(`${kind} ${namespace}/${name}`, object);
      }
  }

  all<K extends Kind>(kind: K): readonly Kinds[K][] {
    return (this.#byKind.get(kind) ?? []) as readonly Kinds[K][];
  }

  usage(kind: UsageKind): JsonRecord[] {
    return this.usageObjects.filter((object) => object['kind'] === kind);
  }

  /**
   * A movable pod of the workload, then its ReplicaSet and Deployment, as far as they exist.
   * @param orPinned whether a pinned pod will do
   */
  ancestry(workload: Workload, orPinned = false): Owned[] {
    const { namespace } = workload;
    const name = replicasOf(workload).find(({ movable }) => movable || orPinned)?.name ?? '';
    const pod = this.#named(namespace, { kind: 'Pod', name });
    const set = this.#named(namespace, controllerOf(pod));
    return [pod, set, this.#named(namespace, controllerOf(set))].filter((object) => object !== undefined);
  }

  /** The pod's controller, or that of its ReplicaSet. */
  ownerOf(pod: Owned): OwnerReference | undefined {
    const controller = controllerOf(pod);
    return controllerOf(this.#named(pod.metadata?.namespace, controller)) ?? controller;
  }

  #named(namespace = 'default', { kind, name }: Partial<OwnerReference> = {}): Owned | undefined {
    return this.#byName.get(`${kind} ${namespace}/${name}`);
  }
}

export function controllerOf(object: Owned | undefined): OwnerReference | undefined {
  const owners = object?.metadata?.ownerReferences;
  return Array.isArray(owners) ? owners.find((owner) => owner?.controller) : undefined;
}
