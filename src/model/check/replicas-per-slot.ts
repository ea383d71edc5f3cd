import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/** Rule replicas-per-slot: limits the number of replicas that move in one slot. Excess in replicas. */
export function replicasPerSlot({ options: { budgets }, replay }: CheckContext): Violation[] {
  const most = budgets?.replicasPerSlot ?? Number.POSITIVE_INFINITY;
  return replay.flatMap(({ carried }, index): Violation[] => {
    const moving = carried.filter(({ last }) => last).length;
    if (moving <= most) return [];
    const slot = index + 1;
    const message = `slot ${slot} moves ${counted(moving, 'replicas')}; the limit is ${most}`;
    return [
      { rule: 'replicas-per-slot', slot, subject: 'replicasPerSlot', excess: String(moving - most), message },
    ];
  });
}
