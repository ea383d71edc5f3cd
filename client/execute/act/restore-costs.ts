/**
 * Karpenter takes a node whose pods all have the lowest deletion cost for empty, and deletes it. Pods that survive
 * their batch therefore get their own cost back before any shield is lifted.
 */
import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { hasLowestCost } from '../decide/adopt/steps.ts';
import { type Group, stopsFirst } from '../groups/group.ts';
import { controllerOf, formerMoveOf, podPath } from '../objects/pods.ts';
import { deletionCostPatch } from './act.ts';

/** The live pods of a batch that have the lowest deletion cost, also if they have left their controller since. */
export function cheapenedPods(groups: readonly Group[], pods: Iterable<Pod>): Pod[] {
  const keys = new Set<string | undefined>(
    groups.flatMap(({ method, controller, podMoves }) =>
      stopsFirst(method) ? [] : [controller.uid, ...podMoves.flatMap(({ uid, id }) => [uid, id])],
    ),
  );
  const keysOf = (pod: Pod) => [controllerOf(pod)?.uid, pod.metadata?.uid, formerMoveOf(pod)];
  return [...pods].filter(
    (pod) => isLive(pod) && hasLowestCost(pod) && keysOf(pod).some((key) => key && keys.has(key)),
  );
}

/** @param groups these hold the costs that the originals had before */
export async function restoreCosts(
  kube: Kube,
  pods: readonly Pod[],
  groups: readonly Group[] = [],
): Promise<void> {
  const podMoves = groups.flatMap((group) => group.podMoves);
  for (const pod of pods)
    await kube.patch(podPath(pod), deletionCostPatch({ podMoves }, pod, false)).catch(throwUnlessOutdated);
}
