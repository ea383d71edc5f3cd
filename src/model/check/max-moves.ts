import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/** Rule max-moves: the plan states at most `maxMoves` moves. Excess in moves, for the whole plan. */
export function maxMoves({ options: { maxMoves: limit }, replay }: CheckContext): Violation[] {
  const moves = replay.reduce((sum, { stated }) => sum + stated.length, 0);
  if (moves <= limit) return [];
  const message = `the plan has ${counted(moves, 'moves')}; the limit is ${limit}`;
  return [{ rule: 'max-moves', slot: 0, subject: 'maxMoves', excess: String(moves - limit), message }];
}
