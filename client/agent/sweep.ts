import { setTimeout as sleep } from 'node:timers/promises';
import { isLive } from '../../src/kubernetes/objects/live.ts';
import { ApiError, throwUnlessOutdated } from '../cluster/api-error.ts';
import type { Kube } from '../cluster/kube.ts';
import { withoutGate } from '../execute/act/act.ts';
import { Lease } from '../execute/journal/lease.ts';
import { covers, sweeperElection } from '../execute/journal/sweeper-lease.ts';
import { isGated, podPath, podsWithoutNode } from '../execute/objects/pods.ts';
import { deleteBindings, gateApi, listBindings } from '../execute/scheduling-gate/gate.ts';

/**
 * Releases the gated pods of a crashed client. It deletes the bindings first, so that no more pods are gated. Both
 * are listed before the lease is checked: a client that has returned since uses new binding names, which stay.
 * @returns the names of the released pods
 */
export async function sweep(kube: Kube, namespaces: readonly string[] = ['*']): Promise<string[]> {
  const api = await gateApi(kube);
  if (api !== undefined) {
    const armed = await listBindings(kube, api);
    if (await Lease.isTaken(kube)) return [];
    await deleteBindings(kube, api, armed);
  }
  // Pods are checked even without a binding, because a client may have crashed after deleting it.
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
 * Sweeps on the elected replica until the signal. The lease is renewed only after a successful sweep, so it proves
 * that sweeping works.
 * @param every in milliseconds; clients consider a sweeper dead after 30 seconds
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
        // Just after an API outage, live clients have not renewed their lease either.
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
