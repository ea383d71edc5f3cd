import { withoutHeadroom } from '../options/headroom.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { overCapacity } from './over-capacity.ts';
import { arrivalCells, walkUse } from './use.ts';

/**
 * Rule headroom: use during a slot, counting old and new copies, is at most allocatable less the headroom. It
 * applies to each node and resource that an arrival of the slot requests, and implies the same for the final
 * placement. Excess in units of the resource.
 */
export function headroom({ indexed, options, replay }: CheckContext): Violation[] {
  const rooms = new Map(Object.entries(options.headroom ?? {}));
  if (rooms.size === 0) return [];
  const { resources } = indexed;
  const allocatable = indexed.allocatable.map((amount, cell) => {
    const resource = resources[cell % resources.length];
    const room = rooms.get(resource);
    if (amount === undefined || room === undefined) return amount;
    const left = withoutHeadroom(resource, amount, room);
    return left > 0n ? left : 0n;
  });
  const walk = walkUse(indexed);
  return replay.flatMap((slot, index) => {
    walk.enter(slot);
    const cells = [...arrivalCells(indexed, slot)].filter((cell) =>
      rooms.has(resources[cell % resources.length]),
    );
    const over = overCapacity({ ...indexed, allocatable }, walk.use, cells, {
      rule: 'headroom',
      slot: index + 1,
      verb: 'has',
    });
    walk.leave(slot);
    return over;
  });
}
