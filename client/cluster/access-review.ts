import type { Kube } from './kube.ts';

/** One verb on one resource. */
export interface Access {
  readonly group: string;
  readonly resource: string;
  readonly verb: string;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

const REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';

/** Whether the user of the kubeconfig has a right. */
export async function isAllowed(
  kube: Kube,
  { group, verb, namespace, name, ...right }: Access,
): Promise<boolean> {
  const [resource, subresource] = right.resource.split('/');
  const { status } = await kube.create<{ status: { allowed: boolean } }>(REVIEWS, {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec: { resourceAttributes: { group, resource, subresource, verb, namespace, name } },
  });
  return status.allowed;
}
