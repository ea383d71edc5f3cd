import type { StatefulSet } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { isAllowed } from '../../cluster/access-review.ts';
import { ApiError } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { objectPath } from '../../cluster/resources.ts';
import type { Group } from '../plan/group.ts';

/**
 * Refusals that do not predict what happens to the real pod: the caller lacks a permission, or the quota still
 * counts the original. The checker's rule `resource-quota` covers the latter.
 */
const INCONCLUSIVE = /cannot (create|get) resource|exceeded quota/;

/**
 * Submits the pod that the group's controller would create next, as a dry run.
 * @param name of the original, which a StatefulSet's successor takes over
 * @returns the API server's refusal; undefined when it accepts the pod, or the caller lacks the permission to ask
 */
export async function successorRefusal(
  kube: Kube,
  { namespace, controller }: Pick<Group, 'namespace' | 'controller'>,
  name: string,
): Promise<string | undefined> {
  const kind = controller.kind === 'StatefulSet' ? 'StatefulSet' : 'ReplicaSet';
  if (!(await isAllowed(kube, { group: '', resource: 'pods', verb: 'create', namespace }))) return undefined;
  try {
    const { spec } = await kube.get<StatefulSet>(objectPath(kind, namespace, controller.name));
    const { metadata, spec: template = { containers: [] } } = spec?.template ?? {};
    const claims = (spec?.volumeClaimTemplates ?? []).map(({ metadata: claim }) => ({
      name: claim?.name ?? '',
      persistentVolumeClaim: { claimName: `${claim?.name}-${name}` },
    }));
    const others = template.volumes?.filter((volume) => !claims.some((each) => each.name === volume.name));
    const pod: Pod = {
      metadata: {
        ...(kind === 'StatefulSet' && { name }),
        generateName: `${controller.name}-`,
        labels: metadata?.labels ?? {},
        annotations: metadata?.annotations ?? {},
        ownerReferences: [{ apiVersion: 'apps/v1', ...controller, controller: true }],
      },
      spec: { ...template, volumes: [...claims, ...(others ?? [])] },
    };
    await kube.create(`/api/v1/namespaces/${namespace}/pods?dryRun=All`, pod);
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.isNamespaceTerminating || INCONCLUSIVE.test(error.message)) return undefined;
    // Admission runs before the name is found to be taken (409). A webhook without dry-run support cannot be asked.
    if ([404, 409].includes(error.status) || error.message.includes('does not support dry run'))
      return undefined;
    if (error.isPassing && !error.isWebhookFailure) throw error;
    return error.message;
  }
}
