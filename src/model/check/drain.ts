import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule drain: nothing arrives on a drained node. Excess 1 per node and slot. Replicas that remain on it are no
 * violation; `unmet.ts` reports them.
 */
export function drain({ indexed: { nodes }, options, replay }: CheckContext): Violation[] {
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
