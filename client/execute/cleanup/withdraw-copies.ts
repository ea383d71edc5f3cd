/** Withdraws copies without a control loop: for the sweeper, a client that stops, and a run that has lost its journal. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Node, Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { throwUnlessOutdated } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { listAll } from '../../cluster/resources.ts';
import { writeToPod } from '../act/act.ts';
import { cheapenedPods, restoreCosts } from '../act/restore-costs.ts';
import { withdrawalSteps } from '../decide/adopt/steps.ts';
import { wantedPods } from '../decide/needed-pods.ts';
import type { Group } from '../groups/group.ts';
import { removedBy } from '../guard/removal.ts';
import { controllerOf, isOwnCopy, isReady, isSpareCopy, moveOf, podsIn } from '../objects/pods.ts';
import { asObserved, DETECTION_SPREAD_MS, isFailureFresh, readyNodes } from '../objects/serving.ts';
import { surgeOf } from '../objects/surge-mark.ts';
import { rolloutOf } from '../wait/watcher.ts';

const INTERVAL_MS = 500;
/** A ReplicaSet gets this long to delete a pod for one that it has adopted. */
const ADOPTION_MS = 3_000;
const TIMEOUT_MS = DETECTION_SPREAD_MS + ADOPTION_MS;

/** The live pods of a group's controller with their copies, and how many of them the workload wants. */
export function podsOfGroup(
  group: Group,
  all: readonly Pod[],
  nodes: readonly Node[],
  deployments: readonly Deployment[],
  run?: string,
): { live: Pod[]; copies: Pod[]; wanted: number } {
  const ids = new Set(group.podMoves.map(({ id }) => id));
  const isCopy = (pod: Pod): boolean => ids.has(moveOf(pod) ?? '');
  const ready = readyNodes(nodes);
  const live = all
    .filter((pod) => isLive(pod) && (isCopy(pod) || controllerOf(pod)?.uid === group.controller.uid))
    .map((pod) => asObserved(pod, ready));
  const owner = deployments.find(({ metadata }) => metadata?.uid === group.deployment);
  const wanted = wantedPods({
    pods: live,
    replicas: owner?.spec?.replicas,
    extra: (owner && surgeOf(owner, run)?.extra) ?? 0,
    rollout: owner && rolloutOf(group, owner),
  });
  return { live, copies: live.filter(isCopy), wanted };
}

/**
 * Deletes the copies that have no controller, or has them adopted where their workload needs them.
 * @returns false if some remain when the time is up
 */
export async function withdrawCopies(kube: Kube, all: readonly Group[], run?: string): Promise<boolean> {
  const groups = all.filter(({ method }) => method === 'adopt');
  if (groups.length === 0) return true;
  const end = performance.now() + TIMEOUT_MS;
  for (let wroteAt = performance.now(); performance.now() < end; await sleep(INTERVAL_MS)) {
    const [pods, nodes, deployments] = await Promise.all([
      podsIn(
        kube,
        groups.map(({ namespace }) => namespace),
      ),
      listAll(kube, 'Node'),
      listAll(kube, 'Deployment'),
    ]);
    const isUncertain = isFailureFresh(nodes, kube.now);
    const advance = async (group: Group): Promise<boolean> => {
      const { live, copies, wanted } = podsOfGroup(group, pods, nodes, deployments, run);
      const spare = copies.filter(isSpareCopy);
      const isChoosing =
        live.length - spare.length > wanted || copies.some((pod) => isOwnCopy(pod) && !isSpareCopy(pod));
      if (isChoosing && performance.now() - wroteAt < ADOPTION_MS) return false;
      const steps = withdrawalSteps(group, live, spare, wanted);
      for (const step of steps.filter((each) => !(isUncertain && isReady(removedBy(each) ?? {})))) {
        await writeToPod(kube, group, step).catch(throwUnlessOutdated);
        wroteAt = performance.now();
      }
      return steps.length === 0;
    };
    if (!(await Promise.all(groups.map(advance))).every(Boolean)) continue;
    await restoreCosts(kube, cheapenedPods(groups, pods), groups);
    return true;
  }
  return false;
}
