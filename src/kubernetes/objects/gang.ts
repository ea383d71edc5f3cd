import { recordAt } from '../../input/record.ts';
import type { ClusterPod } from './pod.ts';

/** The labels of the coscheduling plugin, LeaderWorkerSet and Kueue, and the annotations of Volcano and KAI. */
const GANG_KEYS = [
  'scheduling.x-k8s.io/pod-group',
  'leaderworkerset.sigs.k8s.io/group-key',
  'kueue.x-k8s.io/pod-group-name',
  'scheduling.k8s.io/group-name',
  'pod-group-name',
];

/** The name of the pods that are of use only together. */
export function gangOf({ labels, object }: ClusterPod): string | undefined {
  const annotations = recordAt(object.claimed.raw, 'metadata', 'annotations');
  return GANG_KEYS.map((key) => labels.get(key) ?? annotations[key]).find(
    (name): name is string => typeof name === 'string' && /^[\w.-]{1,253}$/.test(name),
  );
}
