import { INSTANCE_LABELS } from '../../model/bill/instances.ts';
import type { Kind } from '../input/kinds.ts';
import { parseDuration } from '../pods/duration.ts';

/** Annotations and labels by which people and other tools say what may be done. Only these are looked at, and no value of them is ever repeated. */

/** Ours: `"false"` on a pod, its template or its workload keeps it where it is. */
export const MOVABLE = 'restow.dev/movable';
/** Ours: whether the pod may run on nodes that the cloud may take back, `"true"` or `"false"`. */
const SPOT = 'restow.dev/spot';

/** @returns undefined when they say neither */
export function spotSaid(annotations: ReadonlyMap<string, string>): boolean | undefined {
  const text = annotations.get(SPOT);
  return text === 'true' || text === 'false' ? text === 'true' : undefined;
}

/** Ours, annotation or label of a node: its price per hour in the currency of the snapshot. */
export const PRICE = 'restow.dev/price-per-hour';

/** Static pods have it, whatever its value. */
export const MIRROR = 'kubernetes.io/config.mirror';

/** Karpenter, now and before v1beta1; on a pod or a node. */
export const DO_NOT_DISRUPT = ['karpenter.sh/do-not-disrupt', 'karpenter.sh/do-not-evict'] as const;
export const SAFE_TO_EVICT = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
/** Volumes of the pod that may be lost, by name, with commas. */
export const SAFE_TO_EVICT_VOLUMES = 'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes';
export const SCALE_DOWN_DISABLED = 'cluster-autoscaler.kubernetes.io/scale-down-disabled';
/** Label of what a cloud's addon manager puts back as it was. */
export const ADDON_MODE = 'addonmanager.kubernetes.io/mode';

// Ours, too, written by `client/` while it carries a plan out. They say nothing to a snapshot.
/** Of a Deployment: how many more replicas it has for now. */
export const SURGE = 'restow.dev/surge';
/** On a replacement pod: its move, as `RUN/EPOCH.SLOT.NUMBER`. */
export const MOVE = 'restow.dev/move';
/** On a node: the run that cordoned it. */
export const CORDONED = 'restow.dev/cordoned-by';
const OF_RUNS: ReadonlySet<string> = new Set([SURGE, MOVE, CORDONED]);

const OURS = 'restow.dev/';
const PODS_AND_OWNERS: readonly Kind[] = ['Pod', 'Deployment', 'ReplicaSet', 'StatefulSet'];
/** Annotations that say yes or no, and where. */
const YES_OR_NO: ReadonlyMap<string, readonly Kind[]> = new Map<string, readonly Kind[]>([
  [MOVABLE, PODS_AND_OWNERS],
  [SPOT, PODS_AND_OWNERS],
  [DO_NOT_DISRUPT[0], ['Pod', 'Node']],
  [DO_NOT_DISRUPT[1], ['Pod', 'Node']],
  [SAFE_TO_EVICT, ['Pod']],
  [SCALE_DOWN_DISABLED, ['Node']],
]);

/** Whether an annotation is one of those that are looked at, or ours, and says nothing there with that value. */
export function isSenseless(annotation: string, value: string, kind: Kind): boolean {
  if (annotation === DO_NOT_DISRUPT[0] && kind === 'Pod' && parseDuration(value) !== undefined) return false;
  const kinds = YES_OR_NO.get(annotation);
  if (kinds?.includes(kind)) return value !== 'true' && value !== 'false';
  if (OF_RUNS.has(annotation) || annotation.startsWith(`${OURS}shielded`)) return false;
  return annotation.startsWith(OURS) && !(annotation === PRICE && kind === 'Node');
}

/** Taints of nodes that are about to go: Cluster Autoscaler, Karpenter v1 and before. */
export const LEAVING_TAINTS: ReadonlySet<string> = new Set([
  'ToBeDeletedByClusterAutoscaler',
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
]);

/** The first label that a node has, of names that came one after another. */
export const LABELS = INSTANCE_LABELS;
