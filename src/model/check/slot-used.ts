import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/** Rule slot-used, (7) of the paper: at most `maxSlots` slots. Excess in slots, for the plan as a whole. */
export function slotUsed({ options: { maxSlots }, replay }: CheckContext): Violation[] {
  const excess = replay.length - maxSlots;
  if (excess <= 0) return [];
  const message = `the plan has ${counted(replay.length, 'slots')}; the limit is ${maxSlots}`;
  return [{ rule: 'slot-used', slot: 0, subject: 'maxSlots', excess: String(excess), message }];
}
