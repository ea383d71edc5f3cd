/** What the options `maxMoves` and `maxSlots` mean for an exchange of nodes. */
import type { Problem } from '../../../model/problem.ts';
import { MoveBudgets } from '../packing/move-budgets.ts';
import type { Packing } from '../packing/packing.ts';
import type { NodeSet } from './fleets.ts';

/** Whether the limits on moves and slots let all replicas leave the nodes that are closed after the exchange. */
export function mayEmpty(packing: Packing, closed: NodeSet, opened: NodeSet): boolean {
  const { problem, replicas, open } = packing;
  if (!hasMoveLimits(problem)) return true;
  const budgets = new MoveBudgets(problem);
  packing.evaluations += replicas.count / 4;
  return replicas.residents.every(
    (residents, node) =>
      (open.has(node) ? !closed.includes(node) : opened.includes(node)) ||
      residents.every((replica) => {
        const isAllowed = budgets.allows(replicas.workload[replica], problem.maxSlots);
        budgets.add(replicas.workload[replica], 1);
        return isAllowed;
      }),
  );
}

export function hasMoveLimits({ maxMoves, maxSlots, movableReplicas }: Problem): boolean {
  return Math.min(maxMoves, maxSlots) < movableReplicas;
}
