import type { Problem, Schedule } from '../../model/problem.ts';
import { type ScheduleRow, toSchedule } from '../core/schedule.ts';
import { baseline } from './baseline.ts';
import { Scheduler } from './scheduler.ts';

/**
 * The paper's baseline RU: a rolling update of the replicas outside the cheapest location. New copies are
 * placed while the old ones still run. A replica that fits nowhere waits for the next slot, when the old copies of
 * this one are gone.
 */
export const rollingUpdate = baseline(
  'rolling-update',
  'Baseline RU of the paper: a rolling update of the replicas in all but the cheapest location, placed by kube-scheduler. May violate rules.',
  undefined,
  rollingUpdateSchedule,
);

export function rollingUpdateSchedule(problem: Problem): Schedule {
  const { groupWorkload, groupNode } = problem;
  const scheduler = new Scheduler(problem);
  const rows: ScheduleRow[] = [];
  let waiting = replicasToRoll(problem);
  for (let slot = 1; waiting.length > 0; slot++) {
    const started: ScheduleRow[] = [];
    const pending: number[] = [];
    for (const group of waiting) {
      const node = scheduler.nodeFor(group);
      if (node < 0) pending.push(group);
      else {
        scheduler.add(groupWorkload[group], node);
        started.push([group, node, slot, 1]);
      }
    }
    for (const [group] of started) scheduler.leave(group, 1);
    rows.push(...started.filter(([group, node]) => node !== groupNode[group]));
    if (started.length === 0) break;
    waiting = pending;
  }
  return toSchedule(rows);
}

/**
 * The group of each movable replica outside the cheapest node's location, one entry per replica. The paper rolls "the
 * most expensive" regions without saying how many. An only location is rolled too.
 */
export function replicasToRoll(problem: Problem): number[] {
  const { groups, groupNode, groupCount, groupMovable, location, bill: price } = problem;
  // A node of unknown price has 0 here, which does not make its location the cheapest.
  const rank = (node: number): number => (problem.priced[node] ? price[node] : Infinity);
  const cheapest = price.reduce((best, _, node) => (rank(node) < rank(best) ? node : best), 0);
  const spared = new Set(location).size > 1 ? location[cheapest] : undefined;
  const list: number[] = [];
  for (let g = 0; g < groups; g++) {
    if (!groupMovable[g] || location[groupNode[g]] === spared) continue;
    for (let replica = 0; replica < groupCount[g]; replica++) list.push(g);
  }
  return list;
}
