/** Lets a waiting run rest until the pods that it waits for change, because each new look reads the whole cluster. */

import type { Pod } from 'kubernetes-types/core/v1';
import type { Collected } from '../../cluster/collect.ts';
import { Mirror } from '../../cluster/mirror.ts';
import { listPath } from '../../cluster/resources.ts';
import type { RunContext } from '../context/context.ts';
import { sleepInRun } from '../gates/run-gates.ts';
import { deploymentOf } from '../groups/owners.ts';
import { controllerOf, uidOf } from '../objects/pods.ts';

/** Other causes, such as a budget or an uncordon, are looked for at an interval that grows with the cluster. */
const MS_PER_POD = 30;

interface Awaited {
  readonly nodes: readonly string[];
  /** Any pod of their workloads counts as well. */
  readonly pods: readonly Pod[];
  readonly leastMs: number;
  readonly mostMs: number;
}

/** @throws Paused on a pause request */
export async function awaitPodChange(
  context: RunContext,
  since: Collected,
  { nodes, pods, leastMs, mostMs }: Awaited,
): Promise<void> {
  const restMs = Math.min(mostMs, MS_PER_POD * since.all('Pod').length) - leastMs;
  if (restMs > 0) {
    const ownerOf = (pod: Pod): string => deploymentOf(pod) ?? controllerOf(pod)?.uid ?? uidOf(pod);
    const owners = new Set(pods.map(ownerOf));
    const mirror = new Mirror<Pod>(listPath('Pod'), since.all('Pod'), since.versionOf('Pod'));
    const stop = new AbortController();
    mirror.onChange((pod) => {
      if (nodes.includes(pod.spec?.nodeName ?? '') || owners.has(ownerOf(pod))) stop.abort();
    });
    const following = mirror.follow(context.kube, stop.signal);
    try {
      await sleepInRun(context, restMs, stop.signal);
    } finally {
      stop.abort();
      await following;
    }
  }
  // Controllers need a moment to react to the change.
  await sleepInRun(context, Math.min(leastMs, mostMs));
}
