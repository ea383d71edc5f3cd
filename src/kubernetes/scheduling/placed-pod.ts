import type { Volume } from '../../model/snapshot/volumes.ts';
import type { Amounts } from '../input/amounts.ts';
import type { NodeDemands } from '../objects/node-demands.ts';
import type { Owner } from '../objects/owners.ts';
import type { Reason } from '../objects/pin-reasons.ts';
import type { ClusterPod } from '../objects/pod.ts';
import type { PodRules, PreferencesBetweenPods } from './pod-rules.ts';

/** A pod that becomes a replica, with its node, requests and pins. */
export interface PlacedPod {
  readonly pod: ClusterPod;
  readonly node: string;
  /** Its card among the node's shared GPUs. */
  readonly device?: number;
  readonly owner: Owner;
  /** The requests of the running pod. */
  readonly running: Amounts;
  /** The requests of a replacement: per resource, the highest of the template and the owner's pods. */
  readonly requests: Amounts;
  /** The limits of a replacement that a quota counts, and its memory limit if that exceeds the request. */
  readonly limits: Amounts;
  /** The replacement's own node selector, affinity and tolerations. */
  readonly own: NodeDemands;
  /** The same, narrowed by its volumes. */
  readonly demands: NodeDemands;
  readonly rules: PodRules;
  readonly preferences: PreferencesBetweenPods;
  /** Its single-node volumes. */
  readonly volumes: readonly Volume[];
  /** Whether a disruption budget or an annotation shows that its owner expects evictions. */
  readonly isEvictable?: boolean;
  /** Empty for a movable pod. */
  readonly reasons: readonly Reason[];
  /** Pins that hold unless the option `restarts` is `evictable`. */
  readonly waived?: readonly Reason[];
}

/** Equal for the pods of one owner. */
export function ownerOf({ pod, owner }: PlacedPod): string {
  return JSON.stringify([pod.namespace, owner.kind, owner.name]);
}

/** Whether an owner's other pods serve while one restarts. @param allowsEviction the consent that each pod needs */
export function isReplicated(
  owned: readonly PlacedPod[],
  allowsEviction: (one: PlacedPod) => boolean,
): boolean {
  return owned.length > 1 && owned.every((one) => one.pod.isReady && allowsEviction(one));
}
