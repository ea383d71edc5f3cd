/** Daemons and static pods are no replicas, so the memory that they use beyond their requests comes off their nodes. */
import type { Pod } from 'kubernetes-types/core/v1';
import { daemonRequests } from '../../kubernetes/groups/daemon-overhead.ts';
import { maxBigint, minBigint } from '../../model/decimal.ts';
import { formatUnits, resourceUnits, unitsOf } from '../../model/quantity.ts';
import { replicasOf } from '../../model/replicas/replicas.ts';
import type { Node, Snapshot } from '../../model/snapshot.ts';
import type { ObjectIndex } from '../object-index.ts';
import type { UsageByOwner } from './by-owner.ts';
import { peakOf } from './readings.ts';

/** In bytes, for the daemon pods that use more than they request. */
export function daemonExcess(index: ObjectIndex, usage: UsageByOwner): Map<Pod, bigint> {
  const excess = new Map<Pod, bigint>();
  for (const pod of index.all('Pod')) {
    const requests = daemonRequests(pod);
    if (!requests) continue;
    const { memory = 0n } = peakOf(usage.ofPod(pod.metadata?.namespace ?? 'default', pod.metadata?.name));
    const bytes = memory - unitsOf('memory', requests.get('memory') ?? 0n);
    if (bytes > 0n) excess.set(pod, bytes);
  }
  return excess;
}

/** A node keeps what its replicas request, because the scheduler has rightly placed them there. */
export function withoutExcess({ nodes, workloads }: Snapshot, excess?: ReadonlyMap<Pod, bigint>): Node[] {
  if (!excess?.size) return nodes;
  const [requested, taken] = [new Map<string, bigint>(), new Map<string | undefined, bigint>()];
  const replicas = new Set<string>();
  for (const workload of workloads)
    for (const { name, node, variant } of replicasOf(workload)) {
      const { memory = 0 } = variant?.requests ?? workload.requests;
      requested.set(node, (requested.get(node) ?? 0n) + resourceUnits('memory', memory));
      replicas.add(`${workload.namespace}/${name}`);
    }
  // A daemon that keeps its node is a replica, and has a peak.
  for (const [{ metadata, spec }, bytes] of excess)
    if (!replicas.has(`${metadata?.namespace}/${metadata?.name}`))
      taken.set(spec?.nodeName, (taken.get(spec?.nodeName) ?? 0n) + bytes);
  return nodes.map((node) => {
    const all = resourceUnits('memory', node.allocatable['memory'] ?? 0);
    const less = minBigint(taken.get(node.name) ?? 0n, maxBigint(0n, all - (requested.get(node.name) ?? 0n)));
    return less > 0n
      ? { ...node, allocatable: { ...node.allocatable, memory: formatUnits('memory', all - less) } }
      : node;
  });
}
