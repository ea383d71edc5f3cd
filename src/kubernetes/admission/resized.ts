/** Finds the pods whose memory limit was raised in place. A replacement would get the old limit, and could run out of memory. */
import { type JsonRecord, recordAt } from '../../input/record.ts';
import { parseQuantity } from '../../model/quantity.ts';
import { MEMORY_RESIZER_MARKS, VPA_MARKS } from '../input/add-ons.ts';
import type { Reason } from '../pins/reasons.ts';
import type { ClusterPod } from '../pods/pod.ts';
import type { Owner } from '../workloads/owners.ts';
import { containersIn } from './pod-security.ts';
import { controlsMemoryLimit } from './vpa.ts';

/** Stands for pod-level resources. No container has this name. */
const WHOLE_POD = '';

/** What may give a new pod another limit than its template states. */
export interface Admission {
  readonly vpas: readonly JsonRecord[];
  /** The namespace's limit for a container that states none. */
  readonly defaultLimit: bigint | undefined;
  /** The pods of the same owner. */
  readonly siblings: readonly ClusterPod[] | undefined;
}

export function resizeReasons(pod: ClusterPod, owner: Owner, admission: Admission): Reason[] {
  return isResized(pod, owner, admission) ? [{ code: 'resized' }] : [];
}

function isResized(
  pod: ClusterPod,
  { template }: Owner,
  { vpas, defaultLimit, siblings = [] }: Admission,
): boolean {
  if (!wasEdited(pod) || isSizedByWebhook(pod, vpas.length > 0)) return false;
  const running = memoryLimits(pod.object.claimed.raw);
  return [...memoryLimits(template?.raw)].some(([container, stated]) => {
    const next = container === WHOLE_POD ? stated : (stated ?? defaultLimit);
    const limit = running.get(container);
    if (!next || !limit || limit <= next) return false;
    if (vpas.some((vpa) => controlsMemoryLimit(vpa, container))) return false;
    // A pod that was created with such a limit shows that admission raises it.
    return !siblings.some(
      (each) => !wasEdited(each) && (memoryLimits(each.object.claimed.raw).get(container) ?? 0n) >= limit,
    );
  });
}

/** Every change of a pod's spec raises its generation. */
function wasEdited({ object }: ClusterPod): boolean {
  return Number(recordAt(object.claimed.raw, 'metadata')['generation']) > 1;
}

/** The marks of a VPA count only if the dump lacks the VPA, whose policy says more. */
function isSizedByWebhook({ object }: ClusterPod, hasVpa: boolean): boolean {
  return Object.keys(recordAt(object.claimed.raw, 'metadata', 'annotations')).some(
    (key) => MEMORY_RESIZER_MARKS.test(key) || (!hasVpa && VPA_MARKS.test(key)),
  );
}

/** The memory limits of a pod or a template, by container. */
function memoryLimits(pod: unknown): Map<string, bigint | undefined> {
  const spec = recordAt(pod, 'spec');
  const limitOf = (part: JsonRecord): bigint | undefined =>
    parseQuantity(String(recordAt(part, 'resources', 'limits')['memory'])) ?? undefined;
  return new Map([
    [WHOLE_POD, limitOf(spec)],
    ...containersIn(spec).map((each) => [String(each['name']), limitOf(each)] as const),
  ]);
}
