/**
 * Finds the facts that the reserve depends on: where no autoscaler adds nodes, and which workloads have an
 * HPA.
 */
import { type JsonRecord, recordAt } from '../input/record.ts';
import { isInGroup } from '../kubernetes/groups/minimums.ts';
import { NODE_POOL } from '../kubernetes/groups/templates.ts';
import type { ClusterNode } from '../kubernetes/nodes/node.ts';
import type { Defaults } from '../model/cluster-facts.ts';
import type { Workload } from '../model/snapshot.ts';
import { controllerOf, type ObjectIndex } from './object-index.ts';

/** Rollouts and node loss are reserved wherever no autoscaler adds a node for Pending pods. */
export function defaultReserve(
  groups: readonly JsonRecord[],
  nodes: readonly ClusterNode[],
): Pick<Defaults, 'reserve'> {
  const grows = isAutoscaled(groups);
  const fixed = nodes.filter((node) => !grows(node)).map(({ name }) => name);
  if (fixed.length === 0) return {};
  const scope = fixed.length < nodes.length && { nodes: fixed.sort() };
  return { reserve: { rollouts: true, nodeLoss: true, ...scope } };
}

/** A group that cannot be matched to Cluster Autoscaler's status counts as fixed, which is the safe side. */
function isAutoscaled(groups: readonly JsonRecord[]): (node: ClusterNode) => boolean {
  const staticPools = groups
    .filter((group) => group['kind'] === 'NodePool' && recordAt(group, 'spec')['replicas'] !== undefined)
    .map((pool) => recordAt(pool, 'metadata')['name']);
  const names = groups.flatMap((group) =>
    Array.from(String(recordAt(group, 'data')['status']).matchAll(/\bname: +(\S+)/gi), ([, name]) => name),
  );
  return (node) =>
    node.labels.has(NODE_POOL)
      ? !staticPools.includes(node.labels.get(NODE_POOL))
      : names.some((name) => isInGroup(node, name));
}

/** Adds `maxReplicas` to the workloads that a HorizontalPodAutoscaler scales. */
export function withAutoscalers(workloads: readonly Workload[], index: ObjectIndex): Workload[] {
  const limits = new Map(
    index.all('HorizontalPodAutoscaler').map(({ metadata, spec }) => {
      const target = `${metadata?.namespace ?? 'default'} ${spec?.scaleTargetRef?.kind} ${spec?.scaleTargetRef?.name}`;
      return [target, spec?.maxReplicas ?? -1];
    }),
  );
  return workloads.map((workload) => {
    const maxReplicas = (limits.size > 0 ? index.ancestry(workload, workload.rescheduled) : [])
      .map(controllerOf)
      .map((owner) => limits.get(`${workload.namespace ?? 'default'} ${owner?.kind} ${owner?.name}`) ?? -1)
      .find((limit) => Number.isInteger(limit) && limit >= 0 && limit < 2 ** 31);
    return maxReplicas === undefined ? workload : { ...workload, maxReplicas };
  });
}
