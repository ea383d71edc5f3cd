import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule surge: a replica moves in its workload's mode, and by recreate only if `allowRecreate` permits. Excess 1
 * per replica and slot.
 */
export function surge({
  deployment: indexed,
  replay,
  options: { allowRecreate },
}: CheckContext): Violation[] {
  return replay.flatMap(({ stated }, index) =>
    stated.flatMap(({ move: { workload, replica, mode }, replica: known }): Violation[] => {
      const own = known ? indexed.workloads[known.workload].mode : mode;
      if (mode === own && (mode === 'surge' || allowRecreate)) return [];
      const why = mode === own ? 'allowRecreate is not set' : `the mode of its workload is ${own}`;
      const message = `${replica} moves by ${mode}, but ${why}`;
      return [{ rule: 'surge', slot: index + 1, subject: `${workload} ${replica}`, excess: '1', message }];
    }),
  );
}
