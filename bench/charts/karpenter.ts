/** The rival: a model of Karpenter that only deletes nodes. It keeps no reserve, and evicts all that no budget forbids. */
import { disruptionsAllowed } from './apps.ts';
import { type Cluster, type Host, hostFor, requestOf, sharesOf } from './scheduler.ts';

/** Drains the emptiest node whose pods the scheduler can place, until there is none. */
export function consolidate(cluster: Cluster, evictions = 0): Cluster & { evictions: number } {
  const hosted = Map.groupBy(cluster.pods, ({ host }) => host);
  const shareOf = (host: Host): number => Math.max(...sharesOf(hosted.get(host) ?? []));
  for (const host of cluster.hosts.toSorted((a, b) => shareOf(a) - shareOf(b))) {
    const after = drained(cluster, host);
    if (after) return consolidate(after, evictions + after.evictions);
  }
  return { ...cluster, evictions };
}

function drained(cluster: Cluster, gone: Host): (Cluster & { evictions: number }) | undefined {
  const hosts = cluster.hosts.filter((host) => host !== gone);
  const pods = cluster.pods
    .filter(({ app, host }) => host !== gone || app.kind !== 'DaemonSet')
    .map((pod) => ({ ...pod, host: pod.host === gone ? undefined : pod.host }));
  const evicted = pods.filter(({ host }) => !host);
  if (evicted.some(({ app }) => disruptionsAllowed(app) === 0)) return undefined;
  if (!hosts.some(({ zone }) => zone === gone.zone)) return undefined;
  for (const pod of evicted.sort((a, b) => requestOf(b.app, 'cpu') - requestOf(a.app, 'cpu'))) {
    pod.host = hostFor(pod, { hosts, pods });
    if (!pod.host) return undefined;
  }
  return { hosts, pods, evictions: evicted.length };
}
