import type { ClusterRole } from 'kubernetes-types/rbac/v1';
import { isAllowed } from '../cluster/access-review.ts';
import type { Kube } from '../cluster/kube.ts';
import { manifests } from '../install/manifests.ts';
import type { Finding } from './finding.ts';

const RBAC = 'rbac.authorization.k8s.io';

/**
 * The installed roles that lack permissions of this version's. That shows what the sweeper and the agent miss, but only
 * to a user who may list roles.
 */
export async function outdatedRoles(kube: Kube): Promise<Finding[]> {
  if (!(await isAllowed(kube, { group: RBAC, resource: 'clusterroles', verb: 'list' }))) return [];
  const { items } = await kube.get<{ items: ClusterRole[] }>(`/apis/${RBAC}/v1/clusterroles`);
  const shipped = manifests({ hasPolicies: false, subjects: [] }).filter(
    ({ kind }) => kind === 'ClusterRole',
  );
  const outdated = (shipped as ClusterRole[]).flatMap((role) => {
    const installed = items.find(({ metadata }) => metadata?.name === role.metadata?.name);
    const missing = installed ? [...permissionsOf(role).difference(permissionsOf(installed))] : [];
    return missing.length > 0 ? { name: role.metadata?.name, missing: missing.join(', ') } : [];
  });
  return Array.from(
    Map.groupBy(outdated, ({ missing }) => missing),
    ([missing, roles]) => ({
      severity: 'warning',
      code: 'outdated-roles',
      objects: roles.map(({ name }) => `ClusterRole ${name}`),
      reason: `The installed roles lack permissions that this version uses: ${missing}`,
      remedy: 'Run `kubectl restow install` again, or upgrade the chart',
    }),
  );
}

/** Such as `list daemonsets.apps`. */
function permissionsOf({ rules }: ClusterRole): Set<string> {
  return new Set(
    (rules ?? []).flatMap(({ apiGroups = [], resources = [], resourceNames = [''], verbs }) =>
      apiGroups
        .flatMap((group) => resources.map((resource) => `${resource}${group && `.${group}`}`))
        .flatMap((resource) => resourceNames.map((name) => `${resource}${name && `/${name}`}`))
        .flatMap((object) => verbs.map((verb) => `${verb} ${object}`)),
    ),
  );
}
