/** Checks that Services send traffic to a copy before its ReplicaSet adopts it. */

import type { Pod, Service } from 'kubernetes-types/core/v1';
import type { JsonRecord } from '../../../src/input/record.ts';
import { withTargetTypes } from '../../../src/kubernetes/input/load-balancers.ts';
import { perObject } from '../../../src/model/values/memoized.ts';
import { HASH_LABELS } from '../../../src/planning/unsupported.ts';
import { readBindings } from '../../cluster/add-ons.ts';
import { type ApiError, throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { nameOf } from './pods.ts';

/** `unknown`: the role of an older installation may not list Services. */
export type Services = readonly Service[] | 'unknown';

export async function listServices(kube: Kube): Promise<Services> {
  return (await readServices(kube)).services;
}

/** @returns also the resource that the caller may not list, and that could show a load balancer */
export async function readServices(
  kube: Kube,
): Promise<{ services: Services; refused?: string | undefined }> {
  let items: Service[] | undefined;
  try {
    items = (await kube.get<{ items?: Service[] } | undefined>('/api/v1/services'))?.items;
  } catch (error) {
    throwUnless(403, 404)(error);
    if ((error as ApiError).status === 403) return { services: 'unknown', refused: 'services' };
  }
  if (items === undefined) return { services: 'unknown' };
  const { bindings, refused } = await readBindings(kube, items);
  return { services: withTargetTypes(items, bindings), refused };
}

/** The Services as a dump has them. The items of a list lack their kind. */
export function serviceObjects(services: Services): JsonRecord[] {
  return services === 'unknown'
    ? []
    : services.map((each) => ({ ...each, apiVersion: 'v1', kind: 'Service' }));
}

/** Few Services select by a hash, and a run asks about every workload before each batch. */
const selectingByHash = perObject((services: readonly Service[]): Service[] =>
  services.filter(({ spec }) => HASH_LABELS.some((label) => spec?.selector?.[label] !== undefined)),
);

/**
 * Why a copy of the pod would get no traffic: a Service selects the hash label, which a copy lacks until it is
 * adopted.
 */
export function unservedReason(pod: Pod, hashLabel: string, services: Services): string | undefined {
  // Argo Rollouts adds the hash to its Services' selectors. Kubernetes never does so for a Deployment.
  if (services === 'unknown')
    return hashLabel.startsWith('rollouts-')
      ? 'moving an Argo Rollout needs permission to list Services; run `kubectl restow install` again'
      : undefined;
  const { namespace, labels = {} } = pod.metadata ?? {};
  const service = selectingByHash(services).find(
    ({ metadata, spec }) =>
      spec?.selector?.[hashLabel] !== undefined &&
      metadata?.namespace === namespace &&
      Object.entries(spec.selector).every(([key, value]) => labels[key] === value),
  );
  return (
    service &&
    `Service ${nameOf(service)} selects ${hashLabel}, so a replacement would get no traffic before its original stops`
  );
}
