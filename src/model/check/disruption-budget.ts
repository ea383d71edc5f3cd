import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule disruption-budget: the eviction API allows every eviction of a slot, in any order. A surge move adds a
 * Ready, desired replica before its eviction, and a recreate move restores one only afterwards. So the worst order
 * needs healthy − recreate moves ≥ desired(replicas + surge moves). Excess in replicas, per budget and slot. The
 * API never evicts a pod that two budgets cover (pkg/registry/core/pod/storage/eviction.go): excess 1 per workload
 * and slot.
 */
export function disruptionBudget({ indexed, replay }: CheckContext): Violation[] {
  const { namespaces, workloads } = indexed;
  const { budgets, budgetsOf } = namespaces;
  if (budgets.length === 0) return [];
  return replay.flatMap(({ carried }, index) => {
    const slot = index + 1;
    const evicted = new Map<number, { surge: number; recreate: number }>();
    const found: Violation[] = [];
    for (const { workload, move, last } of carried) {
      const [budget, second] = budgetsOf[workload];
      if (second !== undefined) {
        const { key } = workloads[workload];
        const message = `${move.replica} of ${key} cannot be evicted: PodDisruptionBudgets ${budgets[budget].key} and ${budgets[second].key} both cover it`;
        found.push({ rule: 'disruption-budget', slot, subject: key, excess: '1', message });
      }
      // A replica that is moved twice in a slot is evicted once.
      if (!last) continue;
      for (const covering of budgetsOf[workload]) {
        const sum = evicted.get(covering) ?? { surge: 0, recreate: 0 };
        evicted.set(covering, sum);
        sum[move.mode] += 1;
      }
    }
    for (const [covering, { surge, recreate }] of evicted) {
      const { key, healthy, desired } = budgets[covering];
      const excess = desired(surge) - (healthy - recreate);
      if (excess <= 0) continue;
      const message = `PodDisruptionBudget ${key} requires ${counted(desired(surge), 'healthy replicas')} in slot ${slot}, but has ${healthy - recreate} in the worst case`;
      found.push({ rule: 'disruption-budget', slot, subject: key, excess: String(excess), message });
    }
    return found;
  });
}
