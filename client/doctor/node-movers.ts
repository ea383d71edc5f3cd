import type { PodSpec } from 'kubernetes-types/core/v1';
import { leftToKarpenter } from '../../src/planning/report/left-to-karpenter.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { Finding } from './finding.ts';

type Cluster = Pick<ClusterState, 'collected'>;

/** The names of objects whose pods run this image, from any registry. */
function running({ collected }: Cluster, image: RegExp): string[] {
  const has = (spec: PodSpec | undefined) =>
    spec?.containers.some((container) => image.test(container.image ?? '')) ?? false;
  const named = (kind: string, { namespace, name }: { namespace?: string; name?: string } = {}) =>
    `${kind} ${namespace}/${name}`;
  return [
    ...collected.all('Pod').flatMap(({ metadata, spec }) => (has(spec) ? [named('Pod', metadata)] : [])),
    // A CronJob's pods are usually gone, but its last Jobs remain.
    ...collected
      .all('Job')
      .flatMap(({ metadata, spec }) => (has(spec?.template.spec) ? [named('Job', metadata)] : [])),
  ];
}

export function deschedulers(cluster: Cluster): Finding[] {
  const objects = running(cluster, /\/descheduler(-\w+)?(:|@|$)/);
  if (objects.length === 0) return [];
  return [
    {
      severity: 'warning',
      code: 'descheduler',
      objects,
      reason: 'The descheduler evicts pods by its own rules, including pods that a plan has just moved',
      remedy: 'Suspend it while a plan is applied; afterwards, LowNodeUtilization undoes the consolidation',
    },
  ];
}

export function clusterAutoscalers(cluster: Cluster): Finding[] {
  const objects = running(cluster, /\/cluster-autoscaler(-\w+)?(:|@|$)/);
  if (objects.length === 0) return [];
  return [
    {
      severity: 'info',
      code: 'cluster-autoscaler',
      objects,
      reason:
        'Cluster Autoscaler removes emptied nodes after a few minutes, and also other underutilized nodes',
      remedy:
        'No action needed. To keep a node, set the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled',
    },
  ];
}

const POOLS = ['karpenter.sh/nodepool', 'karpenter.sh/provisioner-name'];

/** Karpenter may run outside of the cluster, as with EKS Auto Mode; its nodes have the label in any case. */
export function karpenterNodes({ collected }: Cluster): Finding[] {
  const pools = new Set(
    collected
      .all('Node')
      .flatMap(({ metadata }) => POOLS.flatMap((label) => metadata?.labels?.[label] ?? [])),
  );
  if (pools.size === 0) return [];
  return [
    {
      severity: 'info',
      code: 'karpenter',
      objects: [...pools].sort().map((pool) => `NodePool ${pool}`),
      reason: "A run suspends Karpenter's consolidation in the NodePools that it changes",
      remedy: 'Leave the consolidation on, and apply with --open karpenter --emptied karpenter',
    },
  ];
}

/** The nodes that only Karpenter's consolidation can empty, even with the restarts that the agent guide allows. */
export function nodesLeftToKarpenter({ snapshot }: Pick<ClusterState, 'snapshot'>): Finding[] {
  return leftToKarpenter({ snapshot, options: { restarts: 'evictable' } }).map(
    ({ code, subject, message }) => ({
      severity: 'warning',
      code,
      objects: [subject],
      reason: message.slice(0, -1),
      remedy: 'To let Restow move a StatefulSet, give it several replicas and a PodDisruptionBudget',
    }),
  );
}
