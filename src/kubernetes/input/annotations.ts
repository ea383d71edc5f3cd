import { INSTANCE_LABELS } from '../../model/snapshot/instances.ts';
import { parseDuration } from './duration.ts';
import type { Kind } from './kinds.ts';

/** The annotations and labels that affect planning. No others are read, and their values are never quoted. */

/** `"false"` on a pod, its template or its workload pins it. */
export const MOVABLE = 'restow.dev/movable';
/** `"true"` or `"false"`: whether the pod may run on spot nodes. */
const SPOT = 'restow.dev/spot';

/** `"true"` on a pod: its server goes on answering for a while after SIGTERM, so it needs no preStop hook. */
export const GRACEFUL_SHUTDOWN = 'restow.dev/graceful-shutdown';

/** @returns undefined if the annotation is absent or invalid */
export function spotSaid(annotations: ReadonlyMap<string, string>): boolean | undefined {
  const text = annotations.get(SPOT);
  return text === 'true' || text === 'false' ? text === 'true' : undefined;
}

/** `"true"` on a node, a DaemonSet or a Service: neither outside traffic nor a storage daemon keeps the node. */
export const REMOVABLE = 'restow.dev/removable';

/** The label that takes a node out of load balancers. kubeadm and Talos give it to every control-plane node. */
export const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers';

/** A node's annotation or label: its price per hour, in the snapshot's currency. */
export const PRICE = 'restow.dev/price-per-hour';

/** Marks a static pod, whatever its value. */
export const MIRROR = 'kubernetes.io/config.mirror';

/** Karpenter, now and before v1beta1; on a pod or a node. */
export const DO_NOT_DISRUPT = ['karpenter.sh/do-not-disrupt', 'karpenter.sh/do-not-evict'] as const;
export const SAFE_TO_EVICT = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
/** A comma-separated list of the pod's volumes whose data may be lost. */
export const SAFE_TO_EVICT_VOLUMES = 'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes';
export const SCALE_DOWN_DISABLED = 'cluster-autoscaler.kubernetes.io/scale-down-disabled';
/** Marks objects that a cloud's addon manager reconciles. */
export const ADDON_MODE = 'addonmanager.kubernetes.io/mode';

// The executor writes the following during a run. They do not affect a snapshot.
/** On a Deployment: the number of temporary surge replicas. */
export const SURGE = 'restow.dev/surge';
/** On a replacement pod: its move, as `RUN/EPOCH.SLOT.NUMBER`. */
export const MOVE = 'restow.dev/move';
/** On a node: the run that cordoned it. */
export const CORDONED = 'restow.dev/cordoned-by';
/** On a node: the run that keeps autoscalers from it, and the earlier values of their annotations, as JSON. */
export const SHIELDED = 'restow.dev/shielded-by';
/** On a node: when the state in its label `restow.dev/emptied` ends. */
export const UNTIL = 'restow.dev/until';
/** On a node: the run that has set the label `EXCLUDED`. */
export const EXCLUDED_BY = 'restow.dev/excluded-by';
const OF_RUNS: ReadonlySet<string> = new Set([SURGE, MOVE, CORDONED, UNTIL, EXCLUDED_BY]);

const OURS = 'restow.dev/';
const PODS_AND_OWNERS: readonly Kind[] = ['Pod', 'Deployment', 'ReplicaSet', 'StatefulSet'];
/** The boolean annotations, and the kinds that they apply to. */
const YES_OR_NO: ReadonlyMap<string, readonly Kind[]> = new Map<string, readonly Kind[]>([
  [MOVABLE, PODS_AND_OWNERS],
  [REMOVABLE, ['Node', 'DaemonSet']],
  [SPOT, PODS_AND_OWNERS],
  [DO_NOT_DISRUPT[0], ['Pod', 'Node']],
  [DO_NOT_DISRUPT[1], ['Pod', 'Node']],
  [GRACEFUL_SHUTDOWN, ['Pod']],
  [SAFE_TO_EVICT, ['Pod']],
  [SCALE_DOWN_DISABLED, ['Node']],
]);

/** Under `on-completion`, Cluster Autoscaler waits for the pod to end, and never evicts it. */
export function forbidsEviction(safeToEvict: string | undefined): boolean {
  return safeToEvict === 'false' || safeToEvict === 'on-completion';
}

/** Whether a known or `restow.dev` annotation has no effect with this value on this kind. */
export function isSenseless(annotation: string, value: string, kind: Kind): boolean {
  if (annotation === DO_NOT_DISRUPT[0] && kind === 'Pod' && parseDuration(value) !== undefined) return false;
  if (annotation === SAFE_TO_EVICT && forbidsEviction(value)) return false;
  const kinds = YES_OR_NO.get(annotation);
  if (kinds?.includes(kind)) return value !== 'true' && value !== 'false';
  if (OF_RUNS.has(annotation) || annotation.startsWith(`${OURS}shielded`)) return false;
  return annotation.startsWith(OURS) && !(annotation === PRICE && kind === 'Node');
}

/** Taints of nodes that Cluster Autoscaler or Karpenter is about to remove. */
export const LEAVING_TAINTS: ReadonlySet<string> = new Set([
  'ToBeDeletedByClusterAutoscaler',
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
]);

/** Well-known node labels. Of several names for one fact, the first that a node has is used. */
export const LABELS = INSTANCE_LABELS;
