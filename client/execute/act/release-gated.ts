/**
 * The gate catches every new pod of a moving workload, not only the replacements. This file releases the
 * others.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { BatchContext } from '../context/context.ts';
import type { Group } from '../groups/group.ts';
import { BY, lookUp } from '../groups/indexes.ts';
import type { Next, Step } from '../groups/step.ts';
import { controllerOf, isGated, uidOf } from '../objects/pods.ts';
import { surgeOf } from '../objects/surge-mark.ts';
import { act } from './act.ts';

/**
 * After a batch, releases the gated pods that their owner wants to run, such as those of a scale-up or those that
 * replace a failed pod.
 */
export async function releaseStranded(batch: BatchContext, groups: readonly Group[]): Promise<void> {
  const gated = lookUp(batch.pods, BY.node, '').filter((pod) => isGated(pod) && isLive(pod));
  if (gated.length === 0) return;
  const byController = Map.groupBy(gated, (pod) => controllerOf(pod)?.uid);
  for (const group of groups)
    for (const pod of wantedByOwner(batch, group, byController.get(group.controller.uid) ?? []))
      await act(batch, group, { do: 'release', pod }).catch(throwUnlessOutdated);
}

const POLL_MS = 1_000;

/** Runs `work`, and meanwhile releases the new pods of groups that are still gated, but no longer reconciled. */
export async function whileReleasing(
  batch: BatchContext,
  groups: () => readonly Group[],
  work: () => Promise<void>,
): Promise<void> {
  const stop = new AbortController();
  const releasing = (async (): Promise<void> => {
    while (await sleep(POLL_MS, true, { signal: stop.signal }).catch(() => false))
      // The work reports outages and a lost lease itself.
      await releaseStranded(batch, groups()).catch(() => undefined);
  })();
  try {
    await work();
  } finally {
    stop.abort();
    await releasing;
  }
}

/**
 * A move binds its own gated pod at once, so one that waits this long belongs to no move. Creation times have
 * whole seconds.
 */
const OVERDUE_MS = 3_000;

/** During a batch: the steps that release gated pods which their owner wants and `next` does not handle. */
export function overdueReleases(batch: BatchContext, group: Group, pods: readonly Pod[], next: Next): Step[] {
  const handled = new Set(next.steps.flatMap((step) => ('pod' in step ? [uidOf(step.pod)] : [])));
  const gated = pods.filter(
    (pod) => isGated(pod) && isLive(pod) && controllerOf(pod)?.uid === group.controller.uid,
  );
  // While the move method still acts on gated pods, it is not yet known which are left over.
  if (gated.some((pod) => handled.has(uidOf(pod))) || next.steps.some((step) => step.do === 'scale'))
    return [];
  const isOverdue = ({ metadata }: Pod) =>
    next.isDone || batch.kube.now - Date.parse(metadata?.creationTimestamp ?? '') > OVERDUE_MS;
  return wantedByOwner(batch, group, gated)
    .filter(isOverdue)
    .map((pod) => ({ do: 'release', pod }));
}

/**
 * The gated pods that the owner wants. Those that exist only for our extra replicas stay gated until the scale-down
 * deletes them.
 */
function wantedByOwner(
  { pods, deployments, run }: BatchContext,
  group: Group,
  gated: readonly Pod[],
): readonly Pod[] {
  const owner = deployments.get(group.deployment ?? '');
  if (owner === undefined || gated.length === 0) return gated;
  const live = lookUp(pods, BY.controller, group.controller.uid).filter(isLive).length;
  const wanted = (owner.spec?.replicas ?? 1) - (surgeOf(owner, run)?.extra ?? 0);
  return gated.slice(0, Math.max(0, wanted - (live - gated.length)));
}
