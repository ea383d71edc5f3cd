/** What a consolidation had to move, and the cluster that later rollouts make of it. */
import { nodesToRemove } from '../../src/model/plan/removable.ts';
import type { Plan } from '../../src/model/plan.ts';
import { sum } from '../../src/solver/core/sum.ts';
import { linearRandom } from '../lib/linear-random.ts';
import { type Cluster, hostFor, type Pod } from './scheduler.ts';

/** The cluster once the plan has run and its nodes are gone. */
export function clusterAfter(before: Cluster, plan: Plan): Cluster {
  const pods = before.pods.map((pod) => ({ ...pod }));
  for (const { workload, from, to } of plan.slots.flatMap(({ moves }) => moves)) {
    const pod = pods.find(
      ({ app, host }) => `${app.namespace}/${app.name}` === workload && host?.name === from,
    );
    if (!pod) throw new Error(`${workload} has no pod on ${from}`);
    pod.host = before.hosts.find(({ name }) => name === to);
  }
  const removed = new Set(nodesToRemove(plan));
  const hosts = before.hosts.filter(({ name }) => !removed.has(name));
  return { hosts, pods: pods.filter(({ host }) => host && hosts.includes(host)) };
}

/** The pods on the least populated nodes, if each zone loses as many nodes. No plan with these counts moves fewer. */
export function floorOf(before: Cluster, after: Cluster): number {
  const hosted = Map.groupBy(
    before.pods.filter(({ app }) => app.kind !== 'DaemonSet'),
    ({ host }) => host,
  );
  return sum(
    [...Map.groupBy(before.hosts, ({ zone }) => zone).values()].flatMap((hosts) =>
      hosts
        .map((host) => hosted.get(host)?.length ?? 0)
        .sort((a, b) => a - b)
        .slice(0, hosts.filter((host) => !after.hosts.includes(host)).length),
    ),
  );
}

/** The cluster after a rolling update of every healthy Deployment. A pod stays where its successor finds no node. */
export function rolled({ hosts, pods: before }: Cluster, seed: number): Cluster {
  const random = linearRandom(seed);
  const pods = before.map((pod) => ({ ...pod }));
  for (const pod of pods.filter(({ app }) => app.kind === 'Deployment' && !app.fault)) {
    const successor: Pod = { ...pod, host: undefined };
    pod.host = hostFor(successor, { hosts, pods }, () => random.uniform(0, 1)) ?? pod.host;
  }
  return { hosts, pods };
}
