import type { Kind, Kinds } from '../../src/kubernetes/input/kinds.ts';
import type { Kube } from './kube.ts';

/** The API path of each kind that a snapshot needs. */
export const RESOURCES: Readonly<Record<Kind, { readonly api: string; readonly plural: string }>> = {
  CSINode: { api: '/apis/storage.k8s.io/v1', plural: 'csinodes' },
  DaemonSet: { api: '/apis/apps/v1', plural: 'daemonsets' },
  Deployment: { api: '/apis/apps/v1', plural: 'deployments' },
  HorizontalPodAutoscaler: { api: '/apis/autoscaling/v2', plural: 'horizontalpodautoscalers' },
  Job: { api: '/apis/batch/v1', plural: 'jobs' },
  LimitRange: { api: '/api/v1', plural: 'limitranges' },
  Namespace: { api: '/api/v1', plural: 'namespaces' },
  Node: { api: '/api/v1', plural: 'nodes' },
  PersistentVolume: { api: '/api/v1', plural: 'persistentvolumes' },
  PersistentVolumeClaim: { api: '/api/v1', plural: 'persistentvolumeclaims' },
  Pod: { api: '/api/v1', plural: 'pods' },
  PodDisruptionBudget: { api: '/apis/policy/v1', plural: 'poddisruptionbudgets' },
  PriorityClass: { api: '/apis/scheduling.k8s.io/v1', plural: 'priorityclasses' },
  ReplicaSet: { api: '/apis/apps/v1', plural: 'replicasets' },
  ResourceQuota: { api: '/api/v1', plural: 'resourcequotas' },
  StatefulSet: { api: '/apis/apps/v1', plural: 'statefulsets' },
  StorageClass: { api: '/apis/storage.k8s.io/v1', plural: 'storageclasses' },
  VolumeAttachment: { api: '/apis/storage.k8s.io/v1', plural: 'volumeattachments' },
};

/** All objects of a kind, in all namespaces. */
export function listPath(kind: Kind): string {
  const { api, plural } = RESOURCES[kind];
  return `${api}/${plural}`;
}

/** @param namespace empty for a cluster-scoped object */
export function objectPath(kind: Kind, namespace: string, name: string): string {
  const { api, plural } = RESOURCES[kind];
  const scope = namespace === '' ? '' : `/namespaces/${namespace}`;
  return `${api}${scope}/${plural}/${name}`;
}

export async function listAll<K extends Kind>(
  kube: Kube,
  kind: K,
  fieldSelector?: string,
): Promise<Kinds[K][]> {
  const query = fieldSelector === undefined ? '' : `?fieldSelector=${encodeURIComponent(fieldSelector)}`;
  return (await kube.get<{ items: Kinds[K][] }>(`${listPath(kind)}${query}`)).items;
}
