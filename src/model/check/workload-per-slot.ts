import { counted } from '../values/counted.ts';
import { countOfShare } from '../values/share.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/** Rule workload-per-slot: limits the number of a workload's replicas that move in one slot. Excess in replicas. */
export function workloadPerSlot({ indexed, options: { budgets }, replay }: CheckContext): Violation[] {
  const share = budgets?.workloadPerSlot;
  if (share === undefined) return [];
  return replay.flatMap(({ carried }, index) => {
    const moving = Map.groupBy(
      carried.filter(({ last }) => last),
      ({ workload }) => workload,
    );
    return [...moving].flatMap(([workload, { length }]): Violation[] => {
      const { key, counts } = indexed.workloads[workload];
      const replicas = counts.reduce((sum, { count }) => sum + count, 0);
      const most = countOfShare(share, replicas);
      if (length <= most) return [];
      const slot = index + 1;
      const message = `slot ${slot} moves ${counted(length, 'replicas')} of ${key}; the limit is ${most} of ${replicas}`;
      return [{ rule: 'workload-per-slot', slot, subject: key, excess: String(length - most), message }];
    });
  });
}
