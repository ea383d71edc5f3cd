import type { Api, KubernetesObject, List } from '../api.ts';

/** The Deployment `web` of a scene. */

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
export const WEB = `${DEPLOYMENTS}/web`;
export type Deployment = KubernetesObject & { spec: { replicas: number } };

/** Calls back whenever it changes and has this many replicas. @returns a function that stops watching */
export async function onReplicas(api: Api, replicas: number, then: () => void): Promise<() => void> {
  const { metadata } = await api.get<List<Deployment>>(DEPLOYMENTS);
  return api.watch<Deployment>(DEPLOYMENTS, metadata.resourceVersion, ({ object }) => {
    if (object.metadata.name === 'web' && object.spec.replicas === replicas) then();
  });
}
