import type { Problem, Schedule } from '../../model/problem.ts';
import { type ScheduleRow, toSchedule } from '../core/schedule.ts';
import { baseline } from './baseline.ts';
import { Scheduler } from './scheduler.ts';

/**
 * The paper's baseline RC: deletes every movable replica, then schedules all of them again, in one slot. The result is
 * cheap, but the services are down meanwhile, and latency limits are only a preference.
 */
export const recreate = baseline(
  'recreate',
  'Baseline RC of the paper: deletes every replica and lets kube-scheduler reschedule it. May violate rules.',
  'recreate',
  recreateSchedule,
);

export function recreateSchedule(problem: Problem): Schedule {
  const { groups, groupWorkload, groupNode, groupCount, groupMovable } = problem;
  const scheduler = new Scheduler(problem);
  for (let g = 0; g < groups; g++) if (groupMovable[g]) scheduler.leave(g, groupCount[g]);
  const rows: ScheduleRow[] = [];
  for (let g = 0; g < groups; g++) {
    const workload = groupWorkload[g];
    if (!groupMovable[g]) continue;
    for (let replica = 0; replica < groupCount[g]; replica++) {
      const node = scheduler.nodeFor(g);
      // On a cluster, a pod that fits nowhere stays Pending. A plan cannot express that, so the pod keeps its
      // node.
      const target = node < 0 ? groupNode[g] : node;
      scheduler.add(workload, target);
      if (target !== groupNode[g]) rows.push([g, target, 1, 1]);
    }
  }
  return toSchedule(rows);
}
