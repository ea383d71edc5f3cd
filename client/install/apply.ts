import { throwUnless } from '../cluster/api-error.ts';
import type { Kube } from '../cluster/kube.ts';
import type { Manifest } from './manifests.ts';

const PLURALS: Readonly<Record<string, string>> = {
  MutatingAdmissionPolicy: 'mutatingadmissionpolicies',
};

function pathOf({ apiVersion, kind, metadata: { name, namespace } }: Manifest): string {
  const api = apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
  const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
  return `${api}${scope}/${PLURALS[kind] ?? `${kind.toLowerCase()}s`}/${name}`;
}

export async function isOpenShift(kube: Kube): Promise<boolean> {
  return (await kube.get('/apis/security.openshift.io/v1').catch(throwUnless(404))) !== undefined;
}

/** Bindings of the agent and the sweeper that an earlier `install` made, and that are not among `wanted`. */
export async function staleBindings(
  kube: Kube,
  accounts: readonly string[],
  wanted: readonly Manifest[],
): Promise<Manifest[]> {
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const kept = new Set(wanted.map(pathOf));
  const found: Manifest[] = [];
  for (const kind of ['ClusterRoleBinding', 'RoleBinding']) {
    const { items } = await kube.get<{ items: (Manifest & { roleRef: { name: string } })[] }>(
      `/apis/${apiVersion}/${kind.toLowerCase()}s`,
    );
    for (const { metadata, roleRef } of items)
      if (
        roleRef.name.startsWith('restow-') &&
        accounts.some((account) => metadata.name === roleRef.name.replace('restow', account))
      )
        found.push({ apiVersion, kind, metadata });
  }
  return found.filter((each) => !kept.has(pathOf(each)));
}

/** Installs by server-side apply, which is idempotent. */
export async function install(kube: Kube, objects: readonly Manifest[]): Promise<void> {
  for (const object of objects) await kube.apply(pathOf(object), object);
}

/** @returns the objects that existed */
export async function uninstall(kube: Kube, objects: readonly Manifest[]): Promise<Manifest[]> {
  const gone: Manifest[] = [];
  for (const object of objects.toReversed()) {
    const deleted = await kube.delete(pathOf(object)).catch(throwUnless(404));
    if (deleted !== undefined) gone.push(object);
  }
  return gone;
}
