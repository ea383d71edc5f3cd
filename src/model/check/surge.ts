import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule surge: a replica moves in its workload's mode. It moves by recreate only if `allowRecreate` permits, or
 * under `restarts` as the only one of its restart group in the slot, if it is no primary. A workload with
 * `restarts: evictable` moves only in that second way, and under that value. Excess 1 per replica and slot.
 */
export function surge({ indexed, replay, options: { allowRecreate, restarts } }: CheckContext): Violation[] {
  return replay.flatMap(({ stated }, index) => {
    const restarting = new Map<string, string>();
    const restartFault = (replica: string, workload: number): string | undefined => {
      const { restartGroup: group, restarts: needs } = indexed.workloads[workload] ?? {};
      if (needs !== undefined && restarts !== needs) return `restarts is not ${needs}`;
      if (allowRecreate && needs === undefined) return undefined;
      if (restarts === undefined) return 'allowRecreate is not set';
      if (group === undefined)
        return 'its workload is not replicated, or its owner has not allowed evictions';
      if (indexed.replicas(workload).get(replica)?.primary) return 'it is a primary';
      const other = restarting.get(group);
      restarting.set(group, other ?? replica);
      return other && `${other} of the same restart group restarts in this slot`;
    };
    return stated.flatMap(({ move: { workload, replica, mode }, replica: known }): Violation[] => {
      const facts = known && indexed.workloads[known.workload];
      const own = facts?.mode ?? mode;
      const why =
        mode !== own
          ? `the mode of its workload is ${own}`
          : mode === 'recreate' && restartFault(replica, known?.workload ?? -1);
      if (!why) return [];
      const message = `${replica} moves by ${mode}, but ${why}`;
      return [{ rule: 'surge', slot: index + 1, subject: `${workload} ${replica}`, excess: '1', message }];
    });
  });
}
