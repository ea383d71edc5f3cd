/** Looks up pods and their owners in a listing of the cluster. Each listing is indexed once. */

import type { Deployment, ReplicaSet, StatefulSet } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { perObject } from '../../../src/model/values/memoized.ts';
import type { Collected } from '../../cluster/collect.ts';
import { controllerOf, nameOf } from './pods.ts';

interface Index {
  readonly pods: ReadonlyMap<string, Pod>;
  /** By `kind namespace/name`: a dump may lack uids. */
  readonly owners: ReadonlyMap<string, ReplicaSet | StatefulSet | Deployment>;
}

const indexOf = perObject(
  (collected: Collected): Index => ({
    pods: new Map(collected.all('Pod').map((pod) => [nameOf(pod), pod])),
    owners: new Map(
      (['ReplicaSet', 'StatefulSet', 'Deployment'] as const).flatMap((kind) =>
        collected.all(kind).map((each) => [`${kind} ${nameOf(each)}`, each] as const),
      ),
    ),
  }),
);

/** The pods by `namespace/name`. */
export function podsByName(collected: Collected): ReadonlyMap<string, Pod> {
  return indexOf(collected).pods;
}

/** The pod's ReplicaSet or StatefulSet, and the Deployment that owns that. */
export function ownersOf(
  collected: Collected,
  pod: Pod,
): { set: ReplicaSet | StatefulSet | undefined; deployment: Deployment | undefined } {
  const ownerOf = (object: Pick<Pod, 'metadata'> = {}) => {
    const { kind, name } = controllerOf(object) ?? {};
    return indexOf(collected).owners.get(`${kind} ${pod.metadata?.namespace}/${name}`);
  };
  const set = ownerOf(pod) as ReplicaSet | StatefulSet | undefined;
  return { set, deployment: ownerOf(set) as Deployment | undefined };
}
