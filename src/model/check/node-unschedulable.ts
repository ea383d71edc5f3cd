import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule node-unschedulable: nothing arrives on a node that is cordoned, about to go or broken. Stricter than Kubernetes' plugin
 * NodeUnschedulable, which a toleration switches off. Excess 1 per node and slot.
 */
export function nodeUnschedulable({ indexed: { nodes }, replay }: CheckContext): Violation[] {
  return replay.flatMap(({ carried }, index) =>
    carried.flatMap(({ to, move: { replica } }): Violation[] => {
      const { name, unschedulable } = nodes[to];
      if (!unschedulable) return [];
      const message = `${replica} moves to ${name}, which is unschedulable (cordoned, leaving or broken)`;
      return [{ rule: 'node-unschedulable', slot: index + 1, subject: name, excess: '1', message }];
    }),
  );
}
