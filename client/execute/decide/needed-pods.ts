/** Decides which pods a workload cannot spare. Moves, undos and the sweeper all ask here, with pods from `asObserved`. */

import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import type { Observed } from '../groups/step.ts';
import { isReady, isSealedPod, isSpareCopy } from '../objects/pods.ts';
import { isLost } from '../objects/serving.ts';

/** The candidates without which fewer than `wanted` of the live pods would serve. Earlier ones are kept first. */
export function neededPods(candidates: readonly Pod[], live: readonly Pod[], wanted: number): Pod[] {
  const serving = candidates.filter(isReady);
  const others = live.filter(isReady).length - serving.length;
  return serving.slice(0, Math.max(0, wanted - others));
}

/** How many pods the controller wants without the run. In a rollout, it has only a part of its Deployment's. */
export function wantedPods({
  pods,
  replicas,
  extra,
  rollout,
}: Pick<Observed, 'pods' | 'replicas' | 'extra' | 'rollout'>): number {
  return replicas === undefined || rollout !== undefined
    ? pods.filter((pod) => isLive(pod) && !isSpareCopy(pod)).length
    : replicas - extra;
}

/**
 * The pods that must get the lowest deletion cost when copies stay. They do not serve, but their ReplicaSet may
 * count them as Ready, and would then delete a copy in their place.
 */
export function displacedBy(kept: readonly Pod[], live: readonly Pod[]): Pod[] {
  return kept.length === 0
    ? []
    : live.filter((pod) => !isSpareCopy(pod) && (isLost(pod) || isSealedPod(pod)));
}
