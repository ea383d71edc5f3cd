import { throwUnless } from './api-error.ts';
import type { Kube } from './kube.ts';

/** The API version of MutatingAdmissionPolicy: v1 since 1.36, v1beta1 where 1.34 or 1.35 enable it. */
export async function policyVersion(kube: Kube): Promise<string | undefined> {
  for (const version of ['v1', 'v1beta1']) {
    const known = await kube
      .get<{ resources?: { name: string }[] }>(`/apis/admissionregistration.k8s.io/${version}`)
      .catch(throwUnless(404));
    if (known?.resources?.some(({ name }) => name === 'mutatingadmissionpolicies')) return version;
  }
  return undefined;
}

export async function hasPolicies(kube: Kube): Promise<boolean> {
  return (await policyVersion(kube)) !== undefined;
}
