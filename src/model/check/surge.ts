import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule surge: a replica moves in its workload's mode. It moves by recreate only if `allowRecreate` permits, or
 * under `restarts: replicated` as the only one of its restart group in the slot. Excess 1 per replica and slot.
 */
export function surge({
  deployment: indexed,
  replay,
  options: { allowRecreate, restarts },
}: CheckContext): Violation[] {
  return replay.flatMap(({ stated }, index) => {
    const restarting = new Map<string, string>();
    const restartFault = (replica: string, group: string | undefined): string | undefined => {
      if (allowRecreate) return undefined;
      if (restarts !== 'replicated') return 'allowRecreate is not set';
      if (group === undefined)
        return 'its workload is not replicated, or its owner has not allowed evictions';
      const other = restarting.get(group);
      restarting.set(group, other ?? replica);
      return other && `${other} of the same restart group restarts in this slot`;
    };
    return stated.flatMap(({ move: { workload, replica, mode }, replica: known }): Violation[] => {
      const { mode: own, restartGroup } = known
        ? indexed.workloads[known.workload]
        : { mode, restartGroup: undefined };
      const why =
        mode !== own
          ? `the mode of its workload is ${own}`
          : mode === 'recreate' && restartFault(replica, restartGroup);
      if (!why) return [];
      const message = `${replica} moves by ${mode}, but ${why}`;
      return [{ rule: 'surge', slot: index + 1, subject: `${workload} ${replica}`, excess: '1', message }];
    });
  });
}
