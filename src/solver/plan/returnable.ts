import { formatMoney, money } from '../../model/decimal.ts';
import type { Plan } from '../../model/plan.ts';
import type { Problem } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { initialProgress } from '../progress.ts';

/** Billed nodes that are empty throughout the plan and not kept. @param snapshot canonical */
export function returnableNodes(
  problem: Problem,
  snapshot: Snapshot,
  slots: Plan['slots'] = [],
): Plan['returnable'] {
  const { hosted } = initialProgress(problem);
  const filled = new Set(slots.flatMap(({ moves }) => moves.map(({ to }) => to)));
  return snapshot.nodes.flatMap(({ name, pricePerHour, billedWhenEmpty }, n) => {
    if (hosted[n] > 0 || billedWhenEmpty === false || problem.kept[n] || filled.has(name)) return [];
    return [
      { node: name, ...(pricePerHour !== undefined && { pricePerHour: formatMoney(money(pricePerHour)) }) },
    ];
  });
}
