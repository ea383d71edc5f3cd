import type { ClusterState } from '../cluster/state.ts';
import { blockingBudgets } from './budgets.ts';
import { type Finding, SEVERITIES } from './finding.ts';
import { clusterAutoscalers, deschedulers, karpenterNodes, nodesLeftToKarpenter } from './node-movers.ts';
import { pinnedShare } from './pinned.ts';
import { nodesWithoutPrice } from './prices.ts';
import { fullQuotas } from './quotas.ts';
import { ownerlessCopies, remnants } from './remnants.ts';
import { ownedReplicas } from './replicas-owners.ts';
import { findingsOfServer, type Server } from './server.ts';
import { lostRequests } from './unprotected.ts';

const OF_CLUSTER: readonly ((cluster: ClusterState) => Finding[])[] = [
  nodesWithoutPrice,
  blockingBudgets,
  fullQuotas,
  ownedReplicas,
  ownerlessCopies,
  lostRequests,
  deschedulers,
  karpenterNodes,
  nodesLeftToKarpenter,
  clusterAutoscalers,
];

/**
 * All findings, the most severe first.
 * @param server undefined for a dump
 * @param cluster undefined without permission to list its objects
 */
export function diagnose(server: Server | undefined, cluster: ClusterState | undefined): Finding[] {
  const found = [
    ...(server ? findingsOfServer(server) : []),
    ...(server && cluster ? remnants(server, cluster.collected) : []),
    ...(cluster ? OF_CLUSTER.flatMap((find) => find(cluster)) : []),
    ...(cluster
      ? pinnedShare(cluster, server?.policy === 'unknown' ? 'without admission policies' : undefined)
      : []),
  ];
  return SEVERITIES.flatMap((severity) => found.filter((finding) => finding.severity === severity));
}
