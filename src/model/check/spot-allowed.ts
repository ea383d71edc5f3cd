import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule spot-allowed: only workloads that declare `spot` arrive on spot nodes. Excess 1 per workload, node and
 * slot.
 */
export function spotAllowed({ indexed: { nodes, workloads }, replay }: CheckContext): Violation[] {
  return replay.flatMap(({ carried }, index) =>
    carried.flatMap(({ workload, to, move: { replica } }): Violation[] => {
      const { key, spot } = workloads[workload];
      const { name, isSpot } = nodes[to];
      if (!isSpot || spot) return [];
      const message = `${replica} moves to spot node ${name}, but ${key} does not allow spot nodes (in Kubernetes: the annotation restow.dev/spot)`;
      return [{ rule: 'spot-allowed', slot: index + 1, subject: `${key} ${name}`, excess: '1', message }];
    }),
  );
}
