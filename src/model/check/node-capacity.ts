import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { overCapacity } from './over-capacity.ts';
import { arrivalCells, walkUse } from './use.ts';

/**
 * Rule node-capacity, (3) of the paper: final use is at most allocatable, for each node and resource that an
 * arrival requests. Reported for the last slot. Excess in units of the resource.
 */
export function nodeCapacity({ indexed, replay }: CheckContext): Violation[] {
  const walk = walkUse(indexed);
  const arrived = new Set<number>();
  for (const slot of replay) {
    for (const cell of arrivalCells(indexed, slot)) arrived.add(cell);
    walk.enter(slot);
    walk.leave(slot);
  }
  return overCapacity(indexed, walk.use, arrived, {
    rule: 'node-capacity',
    slot: replay.length,
    verb: 'ends with',
  });
}
