import { formatUnits } from '../quantity.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule resource-quota: in every slot, what the new copies of a namespace take of a quota, if any needs room there, is no more than its
 * room (Kubernetes: admission plugin ResourceQuota). The copy of a recreate move has the room of the old one; where it requests more, or the
 * quota is exceeded, it needs that there is room for all: else it is refused once the old one has gone. Excess in units of the
 * resource, per quota, resource and slot.
 */
export function resourceQuota({ deployment, replay }: CheckContext): Violation[] {
  const { quotas } = deployment.namespaces;
  if (quotas.length === 0) return [];
  return replay.flatMap(({ carried }, index) =>
    quotas.flatMap(({ subject, resource, room, taken }): Violation[] => {
      const asked = carried.flatMap(({ workload }) => taken[workload] ?? []);
      const sum = asked.reduce((all, amount) => all + amount, 0n);
      if (asked.length === 0 || sum <= room) return [];
      const excess = formatUnits(resource, sum - room);
      const message =
        room < 0n
          ? `the replacement replicas of slot ${index + 1} may be rejected: quota ${subject} is already exceeded`
          : `the replacement replicas of slot ${index + 1} need ${formatUnits(resource, sum)} of quota ${subject}, which has ${formatUnits(resource, room)} available`;
      return [{ rule: 'resource-quota', slot: index + 1, subject, excess, message }];
    }),
  );
}
