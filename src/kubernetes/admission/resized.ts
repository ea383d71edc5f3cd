/** Finds the pods whose limits were raised in place. A replacement would get the old ones, and be killed or throttled. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { parseQuantity } from '../../model/quantity.ts';
import { CPU_BOOST_MARK, MEMORY_RESIZER_MARKS, VPA_MARKS } from '../input/webhook-marks.ts';
import type { Owner } from '../objects/owners.ts';
import type { Reason } from '../objects/pin-reasons.ts';
import type { ClusterPod } from '../objects/pod.ts';
import { containersIn } from './pod-security.ts';
import { controlsLimit } from './vpa.ts';

/** Stands for pod-level resources. No container has this name. */
const WHOLE_POD = '';

/** What may give a new pod another limit than its template states. */
export interface Admission {
  readonly vpas: readonly JsonRecord[];
  /** The namespace's limits for a container that states none. */
  readonly defaultLimits: ReadonlyMap<string, bigint>;
  /** The pods of the same owner. */
  readonly siblings: readonly ClusterPod[] | undefined;
}

export function resizeReasons(pod: ClusterPod, owner: Owner, admission: Admission): Reason[] {
  const isResized =
    wasEdited(pod) && ['memory', 'cpu'].some((resource) => isRaised(resource, pod, owner, admission));
  return isResized ? [{ code: 'resized' }] : [];
}

function isRaised(
  resource: string,
  pod: ClusterPod,
  { template }: Owner,
  { vpas, defaultLimits, siblings = [] }: Admission,
): boolean {
  if (isSizedByWebhook(pod, resource, vpas.length > 0)) return false;
  const running = limitsOf(pod.object.claimed.raw, resource);
  return [...limitsOf(template?.raw, resource)].some(([container, stated]) => {
    const next = container === WHOLE_POD ? stated : (stated ?? defaultLimits.get(resource));
    const limit = running.get(container);
    if (!next || !limit || limit <= next) return false;
    if (vpas.some((vpa) => controlsLimit(vpa, container, resource))) return false;
    // A pod that was created with such a limit shows that admission raises it.
    return !siblings.some(
      (each) =>
        !wasEdited(each) && (limitsOf(each.object.claimed.raw, resource).get(container) ?? 0n) >= limit,
    );
  });
}

/**
 * A resize leaves an entry among the pod's field managers, but `kubectl get` hides those. The generation then stands in,
 * although lifting a scheduling gate raises it too.
 */
function wasEdited({ object }: ClusterPod): boolean {
  const { managedFields, generation } = recordAt(object.claimed.raw, 'metadata');
  return Array.isArray(managedFields)
    ? recordsIn(managedFields).some(({ subresource }) => subresource === 'resize')
    : Number(generation) > 1;
}

/** The marks of a VPA count only if the dump lacks the VPA, whose policy says more. */
function isSizedByWebhook({ object }: ClusterPod, resource: string, hasVpa: boolean): boolean {
  return Object.keys(recordAt(object.claimed.raw, 'metadata', 'annotations')).some(
    (key) =>
      MEMORY_RESIZER_MARKS.test(key) ||
      (resource === 'cpu' && CPU_BOOST_MARK.test(key)) ||
      (!hasVpa && VPA_MARKS.test(key)),
  );
}

/** The limits of a pod or a template, by container. */
function limitsOf(pod: unknown, resource: string): Map<string, bigint | undefined> {
  const spec = recordAt(pod, 'spec');
  const limitOf = (part: JsonRecord): bigint | undefined =>
    parseQuantity(String(recordAt(part, 'resources', 'limits')[resource])) ?? undefined;
  return new Map([
    [WHOLE_POD, limitOf(spec)],
    ...containersIn(spec).map((each) => [String(each['name']), limitOf(each)] as const),
  ]);
}
