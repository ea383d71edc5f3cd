import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError, throwUnlessOutdated } from '../cluster/api-error.ts';
import type { Kube } from '../cluster/kube.ts';
import { withoutGate } from '../execute/act/act.ts';
import { armedGates, gateApi, openGates } from '../execute/act/gate.ts';
import { Lease } from '../execute/journal/lease.ts';
import { covers, sweeperElection } from '../execute/journal/sweeper-lease.ts';
import { isGated, isLive, podPath, podsWithoutNode } from '../execute/observe/pods.ts';

/**
 * Opens gates that no living client keeps. First the bindings, so that no more pods come behind them, then the pods. Both are listed before it
 * is asked whether a client lives: one that has come back since then has gates of other names, and keeps them.
 * @returns the pods that were let go
 */
export async function sweep(kube: Kube, namespaces: readonly string[] = ['*']): Promise<string[]> {
  const api = await gateApi(kube);
  if (api !== undefined) {
    const armed = await armedGates(kube, api);
    if (await Lease.isTaken(kube)) return [];
    await openGates(kube, api, armed);
  }
  // Also where there was no binding: whoever deleted it may have died before it let them go.
  const gated = (await podsWithoutNode(kube)).filter(
    (pod) => isLive(pod) && isGated(pod) && covers(namespaces, pod.metadata?.namespace),
  );
  if (gated.length === 0 || (await Lease.isTaken(kube))) return [];
  const names: string[] = [];
  for (const pod of gated) {
    const opened = await kube.patch(podPath(pod), withoutGate(pod)).catch(throwUnlessOutdated);
    if (opened !== undefined) names.push(`${pod.metadata?.namespace}/${pod.metadata?.name}`);
  }
  return names;
}

/**
 * Sweeps until the signal ends it, one of several that do. The lease is renewed after a sweep that worked, so that it says just that.
 * @param every in milliseconds; others take a sweeper for dead after 30 seconds
 */
export async function keepSweeping(
  kube: Kube,
  every: number,
  signal: AbortSignal,
  say: (line: string) => void,
  namespaces: readonly string[] = ['*'],
): Promise<void> {
  const election = sweeperElection(kube, namespaces);
  let wasAway = false;
  while (!signal.aborted) {
    try {
      if (await election.isOpen()) {
        // When the API server has just come back, clients that live have not renewed their lease yet, either.
        const pods = wasAway ? [] : await sweep(kube, namespaces);
        if (pods.length > 0) say(`Released: ${pods.join(', ')}`);
        await election.win();
      }
      wasAway = false;
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      wasAway = true;
      say(`Warning: ${error.message}`);
    }
    await sleep(every, undefined, { signal }).catch(() => undefined);
  }
  await election.resign();
}
