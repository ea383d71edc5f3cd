import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/** Rule nodes-per-slot: limits the number of nodes that replicas leave in one slot. Excess in nodes. */
export function nodesPerSlot({ options: { budgets }, replay }: CheckContext): Violation[] {
  const most = budgets?.nodesPerSlot ?? Number.POSITIVE_INFINITY;
  return replay.flatMap(({ carried }, index): Violation[] => {
    const sources = new Set(carried.map(({ from }) => from)).size;
    if (sources <= most) return [];
    const slot = index + 1;
    const message = `slot ${slot} disrupts ${counted(sources, 'nodes')}; the limit is ${most}`;
    return [
      { rule: 'nodes-per-slot', slot, subject: 'nodesPerSlot', excess: String(sources - most), message },
    ];
  });
}
