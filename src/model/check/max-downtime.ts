import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { ReplayedSlot } from './replay.ts';

/**
 * Rule max-downtime: where rule surge allows downtime, the plan states at most `maxDowntime` recreate moves.
 * Excess in replicas, for the whole plan.
 */
export function maxDowntime({
  options: { allowRecreate, restarts, maxDowntime: limit },
  replay,
}: CheckContext): Violation[] {
  const down = replay.reduce((sum, slot) => sum + downtimeIn(slot), 0);
  if (!(allowRecreate || restarts) || down <= limit) return [];
  const message = `the plan causes downtime for ${counted(down, 'replicas')}; the limit is ${limit}`;
  return [{ rule: 'max-downtime', slot: 0, subject: 'maxDowntime', excess: String(down - limit), message }];
}

/** The number of recreate moves in a slot. */
export function downtimeIn({ stated }: Pick<ReplayedSlot, 'stated'>): number {
  return stated.filter(({ move }) => move.mode === 'recreate').length;
}
