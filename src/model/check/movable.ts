import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/** Rule movable: a replica stays if it or its workload has `movable: false`. Excess 1 per replica and slot. */
export function movable({ indexed, replay }: CheckContext): Violation[] {
  return replay.flatMap(({ carried }, index) =>
    carried.flatMap(({ workload, movable: mayMove, move: { replica } }): Violation[] => {
      if (mayMove) return [];
      const { key } = indexed.workloads[workload];
      const message = `${replica} of ${key} moves, but is not movable`;
      return [{ rule: 'movable', slot: index + 1, subject: `${key} ${replica}`, excess: '1', message }];
    }),
  );
}
