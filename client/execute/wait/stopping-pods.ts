import type { Pod } from 'kubernetes-types/core/v1';
import { isDaemonByOwner, isDaemonPod } from '../../../src/kubernetes/objects/daemons.ts';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import type { RunContext } from '../context/context.ts';
import { pause, pauseIfRequested } from '../context/paused.ts';
import { sleepInRun } from '../gates/run-gates.ts';
import { BY } from '../groups/indexes.ts';
import { occupies } from '../nodes/retention.ts';
import { selectsPod, skipsWait } from '../objects/drain-policy.ts';
import { evict } from '../objects/evict.ts';
import { getNode, outageOf } from '../objects/nodes.ts';
import { isStopping, nameOf, podsOn, terminatingText } from '../objects/pods.ts';

const POLL_MS = 1_000;

/**
 * Waits until no pod is terminating on the nodes, whoever has deleted it. A reboot would kill such a pod.
 * @throws Paused when a pod outlasts both its grace period and the drain timeout
 */
export async function awaitStoppingPods(context: RunContext, nodes: readonly string[]): Promise<void> {
  const { journal, patience: timeouts, say } = context;
  const end = performance.now() + (timeouts.drain ?? timeouts.eviction);
  for (const node of nodes)
    for (const pod of await podsAfterStopping(context, node, end))
      if (pod.metadata?.deletionTimestamp) say(`Warning: ${nameOf(pod)} may still run on ${node}`);
      else if (isDaemonPod(pod))
        say(`Warning: ${nameOf(pod)} stays on ${node}, because it is annotated as a daemon`);
      else if (occupies(pod, journal.runSpec.options.ignorePriorityBelow))
        say(`Warning: ${nameOf(pod)} has started on ${node} despite the cordon`);
}

/** A warning for each of the nodes on which a pod is still finishing its work, by name. */
export async function stoppingWarnings(kube: Kube, nodes: readonly string[]): Promise<Map<string, string>> {
  const endOf = ({ metadata }: Pod): string => metadata?.deletionTimestamp ?? '';
  const stopping = (await Promise.all(nodes.map((node) => podsOn(kube, node))))
    .flat()
    .filter((pod) => endOf(pod) && !isDaemonByOwner(pod))
    .sort((a, b) => Date.parse(endOf(a)) - Date.parse(endOf(b)));
  return new Map(
    stopping.map((pod) => {
      const state = isStopping(pod, kube.now) ? `may run until ${endOf(pod)}` : 'is still terminating';
      return [BY.node(pod), `Warning: do not remove ${BY.node(pod)} yet: ${nameOf(pod)} ${state}`];
    }),
  );
}

async function podsAfterStopping(context: RunContext, node: string, end: number): Promise<Pod[]> {
  const { kube, journal, say } = context;
  const policy = journal.runSpec.approval?.drainPolicy;
  for (let logged = ''; ; await sleepInRun(context, POLL_MS)) {
    const pods = (await podsOn(kube, node)).filter((pod) => !isDaemonByOwner(pod) && selectsPod(pod, policy));
    const stopping = pods.filter(
      (pod) => pod.metadata?.deletionTimestamp && !skipsWait(pod, kube.now, policy),
    );
    if (stopping.length === 0) return pods;
    await shortenGrace(context, stopping, policy?.gracePeriodSeconds);
    const outage = outageOf(await getNode(kube, node));
    const why = terminatingText(stopping[0], outage);
    if (performance.now() > end && !stopping.some((pod) => isStopping(pod, kube.now)))
      await pause(journal, why);
    const isEndless = outage && policy && policy.skipWaitSeconds === undefined;
    if (why !== logged)
      say(`Waiting: ${why}${isEndless ? '. To stop waiting, use --skip-wait-for-delete-timeout' : ''}`);
    if (why !== logged) await journal.write({ waits: { for: 'termination', why } });
    logged = why;
    await pauseIfRequested(journal);
  }
}

/** As in kubectl, `--grace-period` also holds for pods that were terminating before the drain. */
export async function shortenGrace(
  { kube }: RunContext,
  pods: readonly Pod[],
  seconds = Infinity,
): Promise<void> {
  for (const pod of pods)
    if ((pod.metadata?.deletionGracePeriodSeconds ?? 0) > seconds)
      await evict(kube, pod, false, seconds).catch(throwUnless(403, 404, 409, 429));
}
