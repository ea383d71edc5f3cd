import type { Deployment } from '../../../sdk/typescript/src/index.ts';
import { asText } from '../../../src/input/spreadsheet-text.ts';
import { csvOf } from '../ui/csv.ts';

export function fleetCsv(deployments: readonly Deployment[]): string {
  const rows = deployments.map(({ name, snapshot, overview }) => ({
    name: asText(name),
    currency: asText(overview?.currency),
    monthlyBill: overview?.monthlyBill,
    plannedMonthlySaving: overview?.possibleMonthlySaving,
    realizedMonthlySaving: overview?.realizedMonthlySaving,
    estimated: overview && String(overview.isEstimated === true),
    nodes: snapshot.nodes,
    unpricedNodes: overview?.unpricedNodes,
    pods: snapshot.replicas,
    waitingApprovals: overview?.waitingApprovals,
    updatedAt: snapshot.confirmedAt,
  }));
  return csvOf(rows);
}
