import type { Api, KubernetesObject, List } from './api.ts';
import type { Pod } from './pods.ts';
import { until } from './scene.ts';
import { ALIVE } from './start.ts';

/** Simulates a lost machine: no pod on the node starts, becomes Ready or terminates. */
export async function loseNode(api: Api, name: string): Promise<void> {
  await api.patch(`/api/v1/nodes/${name}`, { metadata: { labels: { [ALIVE]: null } } });
}

/** Brings a lost node back. */
export async function findNode(api: Api, name: string): Promise<void> {
  await api.patch(`/api/v1/nodes/${name}`, { metadata: { labels: { [ALIVE]: 'true' } } });
  await until(`${name} is Ready again`, async () => {
    type Node = KubernetesObject & { spec: { taints?: { key: string }[] } };
    const { spec } = await api.get<Node>(`/api/v1/nodes/${name}`);
    return !spec.taints?.some(({ key }) => /unreachable|not-ready/.test(key));
  });
}

/**
 * Adds fault annotations (`stages.ts`) to new pods until the returned function is called. They arrive in time,
 * because kwok waits a second before a pod is Ready.
 */
export async function sabotage(
  api: Api,
  annotations: Record<string, string>,
  isMeant: (pod: Pod) => boolean,
): Promise<() => void> {
  const { metadata } = await api.get<List<KubernetesObject>>('/api/v1/pods?limit=1');
  return api.watch<Pod>('/api/v1/pods', metadata.resourceVersion, ({ type, object }) => {
    if (type !== 'ADDED' || !isMeant(object)) return;
    const path = `/api/v1/namespaces/${object.metadata.namespace}/pods/${object.metadata.name}`;
    // It may be gone by now.
    api.patch(path, { metadata: { annotations } }).catch(() => undefined);
  });
}
