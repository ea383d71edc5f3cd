import { recordAt } from '../../input/record.ts';
import { type ClusterPod, controllersOf } from '../pods/pod.ts';
import type { Dump } from './dump.ts';
import { type Kind, kindNamed, metaOf } from './kinds.ts';

export interface Sign {
  readonly subject: string;
  /** `missing-pods` if the sign shows that the pods of applications are missing. */
  readonly cause?: 'missing-pods' | undefined;
}

/** Signs that a dump lacks objects, so that nodes may look emptier than they are or pods less movable. */
export function signsOfPartialDump(dump: Dump, pods: readonly ClusterPod[]): Sign[] {
  const cause = 'missing-pods';
  if (!dump.has('Pod')) return [{ subject: 'There are no Pods', cause }];
  const missing = [...referencedKinds(dump, pods)].filter((kind) => !dump.has(kind)).sort();
  // The pods of added manifests, which no scheduler has seen, say nothing about the dump.
  const seen = dump
    .all('Pod')
    .filter(
      ({ claimed: { raw } }) => recordAt(raw, 'spec')['nodeName'] || recordAt(raw, 'status')['conditions'],
    );
  const namespaces = new Set(seen.map(({ namespace }) => namespace));
  const unseen = new Set(
    [...dump.all('Deployment'), ...dump.all('StatefulSet'), ...dump.all('ReplicaSet')]
      .filter(
        ({ namespace, claimed }) =>
          !namespaces.has(namespace) && Number(recordAt(claimed.raw, 'status')['readyReplicas']) > 0,
      )
      .map(({ namespace }) => namespace),
  );
  const lacking = unseen.size > 0 ? [...unseen] : ownersLackingPods(dump);
  // A cluster with real kubelets has system pods as well as applications.
  const hasKubelets = dump
    .all('Node')
    .some(({ claimed }) => recordAt(claimed.raw, 'status', 'nodeInfo')['kubeletVersion']);
  const isOneNamespace = namespaces.size === 1 && (hasKubelets || namespaces.has('kube-system'));
  const signs: (Sign | false)[] = [
    missing.length > 0 && { subject: `There are no ${missing.map((kind) => `${kind}s`).join(', ')}` },
    isOneNamespace && {
      subject: `All pods are in the namespace ${[...namespaces][0].slice(0, 63)}`,
      cause: namespaces.has('kube-system') ? cause : undefined,
    },
    lacking.length > 0 && {
      subject: `The pods of running workloads are missing in ${lacking.join(', ').slice(0, 200)}`,
      cause,
    },
  ];
  return signs.filter((sign) => sign !== false);
}

function referencedKinds(dump: Dump, pods: readonly ClusterPod[]): Set<Kind> {
  const controllers = [
    ...pods.flatMap((pod) => pod.controllers),
    ...dump.all('ReplicaSet').flatMap((set) => controllersOf(metaOf(set).at('ownerReferences'))),
  ];
  const owners = new Set(controllers.map(({ apiVersion, kind }) => kindNamed(apiVersion, kind)));
  const kinds = new Set<Kind>(
    (['ReplicaSet', 'Deployment', 'StatefulSet'] as const).filter((kind) => owners.has(kind)),
  );
  if (kinds.has('ReplicaSet') && !dump.has('ReplicaSet')) kinds.add('Deployment');
  if (pods.some(({ nodeName, volumes }) => nodeName && volumes.some(({ kind }) => kind === 'claim')))
    kinds.add('PersistentVolumeClaim').add('PersistentVolume');
  if (dump.all('PersistentVolume').some(({ claimed }) => 'csi' in recordAt(claimed.raw, 'spec')))
    kinds.add('CSINode');
  return kinds;
}

/** Owners that report more ready replicas than the dump has pods of theirs. */
function ownersLackingPods(dump: Dump): string[] {
  const all = (kind: Kind): unknown[] => dump.all(kind).map(({ claimed }) => claimed.raw);
  const counts = new Map<string, number>();
  const addToOwners = (object: unknown, count: number): void => {
    const { namespace = 'default', ownerReferences } = recordAt(object, 'metadata');
    for (const owner of Array.isArray(ownerReferences) ? ownerReferences : []) {
      const key = `${owner?.kind} ${namespace}/${owner?.name}`;
      counts.set(key, (counts.get(key) ?? 0) + count);
    }
  };
  for (const pod of all('Pod')) addToOwners(pod, 1);
  const short: string[] = [];
  for (const kind of ['ReplicaSet', 'StatefulSet', 'Deployment'] as const)
    for (const object of all(kind)) {
      const { namespace = 'default', name } = recordAt(object, 'metadata');
      const key = `${kind} ${namespace}/${name}`;
      const count = counts.get(key) ?? 0;
      const isTraceable = kind !== 'Deployment' || counts.has(key);
      if (isTraceable && Number(recordAt(object, 'status')['readyReplicas']) > count) short.push(key);
      addToOwners(object, count);
    }
  return short.sort();
}
