import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule excluded: no replica of a workload that the options exclude moves, and nothing leaves, or arrives on, a node that
 * they exclude. Excess 1 per workload or node, and slot.
 */
export function excluded({ indexed, options: { exclude }, replay }: CheckContext): Violation[] {
  const nodes = new Set(exclude.nodes);
  const workloads = new Set(exclude.workloads);
  return replay.flatMap(({ carried }, index) =>
    carried.flatMap(({ workload, from, to, move: { replica } }) =>
      [
        { subject: indexed.workloads[workload].key, isOut: workloads },
        { subject: indexed.nodes[from].name, isOut: nodes },
        { subject: indexed.nodes[to].name, isOut: nodes },
      ]
        .filter(({ subject, isOut }) => isOut.has(subject))
        .map(({ subject }): Violation => {
          const message = `${replica} moves, but ${subject} is excluded`;
          return { rule: 'excluded', slot: index + 1, subject, excess: '1', message };
        }),
    ),
  );
}
