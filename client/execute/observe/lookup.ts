import type { Deployment, ReplicaSet, StatefulSet } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import type { Move } from '../../../src/model/plan.ts';
import type { Collected } from '../../cluster/collect.ts';
import { controllerOf, nameOf } from './pods.ts';

interface Index {
  readonly pods: ReadonlyMap<string, Pod>;
  readonly sets: ReadonlyMap<string | undefined, ReplicaSet | StatefulSet>;
  readonly deployments: ReadonlyMap<string | undefined, Deployment>;
}

const indexes = new WeakMap<Collected, Index>();

function indexOf(collected: Collected): Index {
  const index = indexes.get(collected) ?? {
    pods: new Map(collected.all('Pod').map((pod) => [nameOf(pod), pod])),
    sets: new Map(
      [...collected.all('ReplicaSet'), ...collected.all('StatefulSet')].map((set) => [
        set.metadata?.uid,
        set,
      ]),
    ),
    deployments: new Map(collected.all('Deployment').map((each) => [each.metadata?.uid, each])),
  };
  indexes.set(collected, index);
  return index;
}

/** By `namespace/name`. */
export function podsByName(collected: Collected): ReadonlyMap<string, Pod> {
  return indexOf(collected).pods;
}

export function namespaceOf({ workload }: Pick<Move, 'workload'>): string {
  return workload.split('/')[0];
}

export function podKey(move: Pick<Move, 'workload' | 'replica'>): string {
  return `${namespaceOf(move)}/${move.replica}`;
}

export function ownersOf(
  collected: Collected,
  pod: Pod,
): { set: ReplicaSet | StatefulSet | undefined; deployment: Deployment | undefined } {
  const { sets, deployments } = indexOf(collected);
  const set = sets.get(controllerOf(pod)?.uid ?? '');
  const owner = set?.metadata?.ownerReferences?.find(({ controller }) => controller);
  return { set, deployment: deployments.get(owner?.uid ?? '') };
}
