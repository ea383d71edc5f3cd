import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule drain: nothing arrives on a node that the options drain. (What is left on it in the end is no breach: see
 * `unmet.ts`.) Excess 1 per node and slot.
 */
export function drain({ deployment: { nodes }, options, replay }: CheckContext): Violation[] {
  const drained = new Set(options.drain?.nodes);
  return replay.flatMap(({ carried }, index) =>
    carried.flatMap(({ to, move: { replica } }): Violation[] => {
      const { name } = nodes[to];
      if (!drained.has(name)) return [];
      const message = `${replica} moves to ${name}, which is being drained`;
      return [{ rule: 'drain', slot: index + 1, subject: name, excess: '1', message }];
    }),
  );
}
