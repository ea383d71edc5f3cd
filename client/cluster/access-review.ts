import type { Kube } from './kube.ts';

/** One verb on one resource. */
export interface Access {
  readonly group: string;
  readonly resource: string;
  readonly verb: string;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

const API = 'authorization.k8s.io/v1';

/**
 * Whether the user of the kubeconfig has a right.
 * @param other asks for this subject instead, which only an administrator may do
 */
export async function isAllowed(
  kube: Kube,
  { group, verb, namespace, name, ...right }: Access,
  other?: { readonly user: string; readonly groups: readonly string[] },
): Promise<boolean> {
  const [resource, subresource] = right.resource.split('/');
  const kind = other ? 'SubjectAccessReview' : 'SelfSubjectAccessReview';
  const { status } = await kube.create<{ status: { allowed: boolean } }>(
    `/apis/${API}/${kind.toLowerCase()}s`,
    {
      apiVersion: API,
      kind,
      spec: { ...other, resourceAttributes: { group, resource, subresource, verb, namespace, name } },
    },
  );
  return status.allowed;
}
