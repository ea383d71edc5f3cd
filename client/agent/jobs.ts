/** Lets Jobs end on the nodes that the agent wants to remove. */

import { podKey } from '../../src/later-checks/pod-key.ts';
import type { PlanRequest } from '../../src/model/read-request.ts';
import { replicasOf } from '../../src/model/replicas/replicas.ts';
import { workloadKey } from '../../src/model/snapshot.ts';
import { someOf } from '../../src/model/values/prose.ts';
import { countOfShare } from '../../src/model/values/share.ts';
import type { Kube } from '../cluster/kube.ts';
import type { ClusterState } from '../cluster/state.ts';
import { closeNode } from '../execute/nodes/emptied.ts';
import type { PoolBudgets } from '../execute/nodes/pool-budgets.ts';
import { isClosing } from '../execute/objects/emptied-label.ts';
import { podsByName } from '../execute/objects/lookup.ts';
import { controllerOf } from '../execute/objects/pods.ts';
import type { Reason } from './reasons.ts';

/** The Jobs whose pods all started after a time. An older one may run for days, so it keeps its node. */
export function recentJobs({ snapshot, collected }: ClusterState, since: number): string[] {
  const pods = podsByName(collected);
  const isRecentJob = (workload: string, replica: string): boolean => {
    const pod = pods.get(podKey({ workload, replica })) ?? {};
    return controllerOf(pod)?.kind === 'Job' && Date.parse(pod.metadata?.creationTimestamp ?? '') > since;
  };
  return snapshot.workloads.flatMap((each) => {
    const replicas = replicasOf(each);
    const isRecent =
      replicas.length > 0 && replicas.every(({ name }) => isRecentJob(workloadKey(each), name));
    return isRecent ? workloadKey(each) : [];
  });
}

/**
 * Cordons as many of the wanted nodes as `nodesPerSlot` and the NodePools' budgets allow.
 * @returns the agent's reason to wait
 */
export async function closeNodes(
  kube: Kube,
  wanted: readonly string[],
  { collected }: ClusterState,
  { snapshot, options }: PlanRequest,
  { budgets, until }: { readonly budgets: PoolBudgets; readonly until: number },
): Promise<Reason> {
  const closed = collected
    .all('Node')
    .filter(isClosing)
    .map(({ metadata }) => metadata?.name ?? '');
  const limit = countOfShare(options.budgets?.nodesPerSlot ?? '10%', snapshot.nodes.length);
  for (const name of wanted.filter((each) => !closed.includes(each))) {
    const isAllowed =
      closed.length < limit && !budgets.excesses([...closed, name], 'Underutilized').has(name);
    if (isAllowed && (await closeNode(kube, name, until))) closed.push(name);
  }
  const cordoned = closed.length > 0 ? `; cordoned meanwhile: ${someOf(closed)}` : '';
  return {
    code: 'JobsEnding',
    detail: `${someOf(wanted)} can be removed when their Jobs have ended${cordoned}`,
  };
}
