import { isProviderManaged } from '../kubernetes/objects/retention.ts';
import type { PolicyPin } from '../model/snapshot/assumptions.ts';
import type { UnsupportedWorkload } from '../model/snapshot/cluster-facts.ts';
import { type Snapshot, workloadKey } from '../model/snapshot.ts';
import { controllerOf, type ObjectIndex } from './object-index.ts';

/** Labels that tell the pods of a ReplicaSet from the copies that `apply` creates. */
export const HASH_LABELS = ['pod-template-hash', 'rollouts-pod-template-hash'];

export const MANUAL_MOVE =
  'apply refuses a plan that moves a Job or a pod of a custom owner. Move these by other means, or plan without unpinning them.';

/**
 * Why `apply` cannot move the pods of a controller in any cluster.
 * @param kind with its API version, unless that is `apps/v1`
 * @param isTemplated whether a Deployment owns the ReplicaSet, or its pods have a hash label
 */
export function ownerObstacle(kind: string, isTemplated: boolean): string | undefined {
  if (kind !== 'ReplicaSet' && kind !== 'StatefulSet') return `apply cannot move pods owned by ${kind}`;
  if (kind === 'ReplicaSet' && !isTemplated)
    return 'pods of a ReplicaSet can move only if a Deployment or an Argo Rollout owns it';
  return undefined;
}

/**
 * Finds the movable workloads that `apply` refuses in every cluster.
 * @param unpin unpinned Jobs and custom owners stay movable, because the user moves them by other means
 * @returns the workloads that plans leave alone, and a warning for each that stays movable
 */
export function unsupportedOwners(
  { workloads }: Snapshot,
  objects: ObjectIndex,
  unpin: readonly PolicyPin[] = [],
): { unsupported: UnsupportedWorkload[]; manual: NonNullable<Snapshot['warnings']> } {
  const isManaged = objects.all('Node').some(isProviderManaged);
  const found = workloads.flatMap((each) => {
    if (isManaged && each.namespace === 'kube-system')
      return { workload: workloadKey(each), reason: 'AKS forbids changes to kube-system', isManual: false };
    const [pod, set] = objects.ancestry(each);
    if (!pod || each.restarts) return [];
    const { apiVersion = 'v1', kind = 'Pod' } = controllerOf(pod) ?? {};
    const isTemplated =
      HASH_LABELS.some((label) => pod.metadata?.labels?.[label] !== undefined) ||
      ['Deployment', 'Rollout'].includes(controllerOf(set)?.kind ?? '');
    const reason = ownerObstacle(apiVersion === 'apps/v1' ? kind : `${apiVersion} ${kind}`, isTemplated);
    const isManual = apiVersion !== 'apps/v1' && unpin.includes(kind === 'Job' ? 'job' : 'owner-unknown');
    return reason === undefined
      ? []
      : { workload: workloadKey(each), reason: reason.slice(0, 2_000), isManual };
  });
  return {
    unsupported: found.flatMap(({ isManual, ...rest }) => (isManual ? [] : rest)),
    manual: found
      .filter(({ isManual }) => isManual)
      .map(({ workload }) => ({
        code: 'manual-move',
        subject: workload,
        message: `${workload}: ${MANUAL_MOVE}`,
      })),
  };
}

/** Adds workloads that `apply` cannot move in one particular cluster. */
export function withUnsupported(
  snapshot: Snapshot,
  more: readonly (UnsupportedWorkload & { readonly cause?: string | undefined })[],
): Snapshot {
  const known = snapshot.defaults?.unsupported ?? [];
  const listed = new Set(known.map(({ workload }) => workload));
  const added = more
    .filter(({ workload }) => !listed.has(workload))
    .map(({ workload, reason, cause = reason }) => ({ workload, reason: cause.slice(0, 2_000) }));
  if (added.length === 0) return snapshot;
  return { ...snapshot, defaults: { ...snapshot.defaults, unsupported: [...known, ...added] } };
}
