import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { overCapacity } from './over-capacity.ts';
import { arrivalCells, walkUse } from './use.ts';

/**
 * Rule transient-capacity, (5) of the paper: use during a slot, counting old and new copies, is at most
 * allocatable. It applies to each node and resource that an arrival of the slot requests. Excess in units of the
 * resource.
 */
export function transientCapacity({ indexed, replay }: CheckContext): Violation[] {
  const walk = walkUse(indexed);
  return replay.flatMap((slot, index) => {
    walk.enter(slot);
    const cells = arrivalCells(indexed, slot);
    const over = overCapacity(indexed, walk.use, cells, {
      rule: 'transient-capacity',
      slot: index + 1,
      verb: 'has',
    });
    walk.leave(slot);
    return over;
  });
}
