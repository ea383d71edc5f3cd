import type { Pod } from 'kubernetes-types/core/v1';
import { recordsIn } from '../../input/record.ts';
import { MIRROR } from '../input/annotations.ts';

/** Cluster Autoscaler's mark for the pods of custom per-node controllers. */
const DAEMON_POD = 'cluster-autoscaler.kubernetes.io/daemonset-pod';

function controllerOf({ metadata }: Pod): Record<string, unknown> {
  return recordsIn(metadata?.ownerReferences).find(({ controller }) => controller === true) ?? {};
}

export function isStaticPod(pod: Pod): boolean {
  const { apiVersion, kind } = controllerOf(pod);
  return typeof pod.metadata?.annotations?.[MIRROR] === 'string' || (kind === 'Node' && apiVersion === 'v1');
}

/** Whether a pod belongs to its node: it never moves, and does not block the node's removal. */
export function isDaemonPod(pod: Pod): boolean {
  return isDaemonByOwner(pod) || pod.metadata?.annotations?.[DAEMON_POD] === 'true';
}

/** kubectl knows a daemon only by its owner. */
export function isDaemonByOwner(pod: Pod): boolean {
  const { kind } = controllerOf(pod);
  // Any API group: OpenKruise has a DaemonSet, Datadog an ExtendedDaemonSetReplicaSet.
  if (typeof kind === 'string' && kind.includes('DaemonSet')) return true;
  return isStaticPod(pod);
}
