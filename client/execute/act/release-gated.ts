import type { Pod } from 'kubernetes-types/core/v1';
import { throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { BatchContext } from '../context.ts';
import { surgeOf } from '../decide/scale/surge-mark.ts';
import { controllerOf, isGated, isLive } from '../observe/pods.ts';
import type { Group } from '../plan/group.ts';
import { act } from './act.ts';

/**
 * Lets pods go that their owner wants to run and that are behind the gate when nobody decides about them any more: made in place of one that
 * died or is recreated, or for somebody who scales up.
 */
export async function releaseStranded(batch: BatchContext, groups: readonly Group[]): Promise<void> {
  const gated = [...batch.pods.all].filter((pod) => isGated(pod) && isLive(pod));
  if (gated.length === 0) return;
  const byController = Map.groupBy(gated, (pod) => controllerOf(pod)?.uid);
  for (const group of groups)
    for (const pod of stranded(batch, group, byController.get(group.controller.uid) ?? []))
      await act(batch, group, { do: 'release', pod }).catch(throwUnlessOutdated);
}

/** Where a Deployment is larger for our sake, as many may wait as it has too many: they are deleted once it is as before. */
function stranded({ pods, deployments }: BatchContext, group: Group, gated: readonly Pod[]): readonly Pod[] {
  const owner = deployments.get(group.deployment ?? '');
  if (owner === undefined || gated.length === 0) return gated;
  const isOwn = (pod: Pod) => controllerOf(pod)?.uid === group.controller.uid;
  const live = [...pods.all].filter((pod) => isOwn(pod) && isLive(pod)).length;
  const wanted = (owner.spec?.replicas ?? 1) - (surgeOf(owner)?.extra ?? 0);
  return gated.slice(0, Math.max(0, wanted - (live - gated.length)));
}
