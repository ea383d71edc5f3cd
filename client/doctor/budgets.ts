import type { ClusterState } from '../cluster/state.ts';
import type { Finding } from './finding.ts';

const ABOUT = {
  'two-disruption-budgets': {
    reason: 'select the same pods, so the API server refuses to evict them: the workload cannot move',
    remedy: 'Change their selectors so that each pod matches only one budget',
  },
  'disruption-budget': {
    reason: 'allows no evictions, even with an extra Ready pod: the workload cannot move',
    remedy: 'Allow one disruption, for example with `maxUnavailable: 1`',
  },
} as const;

/** Disruption budgets that hold workloads where they are. */
export function blockingBudgets({ immovable }: Pick<ClusterState, 'immovable'>): Finding[] {
  return Object.entries(ABOUT).flatMap(([code, { reason, remedy }]) => {
    const held = immovable.filter((each) => each.reason === code);
    return [...Map.groupBy(held, ({ object = '' }) => object)].map(
      ([budgets, all]): Finding => ({
        severity: 'warning',
        code,
        objects: all.map(({ workload }) => `Workload ${workload}`),
        reason: `${budgets} ${reason}`,
        remedy,
      }),
    );
  });
}
