import { formatUnits, readableUnits } from '../quantity.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule resource-quota (Kubernetes: admission plugin ResourceQuota): in every slot, the new copies of a namespace
 * fit into its remaining quota. A recreated replica reuses its original's share. But if it requests more, or the
 * quota is exceeded, the whole slot must fit, or admission would refuse it after its original has stopped. Excess
 * in units of the resource, per quota, resource and slot.
 */
export function resourceQuota({ indexed, replay }: CheckContext): Violation[] {
  const { quotas } = indexed.namespaces;
  if (quotas.length === 0) return [];
  return replay.flatMap(({ carried }, index) =>
    quotas.flatMap(({ subject, resource, room, taken }): Violation[] => {
      const amounts = carried.flatMap(({ workload }) => taken[workload] ?? []);
      const sum = amounts.reduce((all, amount) => all + amount, 0n);
      if (amounts.length === 0 || sum <= room) return [];
      const excess = formatUnits(resource, sum - room);
      const message =
        room < 0n
          ? `the replacement replicas of slot ${index + 1} may be rejected: quota ${subject} is already exceeded`
          : `the replacement replicas of slot ${index + 1} need ${readableUnits(resource, sum)} of quota ${subject}, which has ${readableUnits(resource, room)} available`;
      return [{ rule: 'resource-quota', slot: index + 1, subject, excess, message }];
    }),
  );
}
