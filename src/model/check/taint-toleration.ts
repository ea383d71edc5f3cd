import { untolerated } from '../scheduling/node-selection.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';

/**
 * Rule taint-toleration (Kubernetes: plugin TaintToleration): an arriving replica tolerates every NoSchedule and
 * NoExecute taint of its node. Excess 1 per workload, node and slot.
 */
export function taintToleration({ indexed: { nodes, workloads }, replay }: CheckContext): Violation[] {
  return replay.flatMap(({ carried }, index) =>
    carried.flatMap(({ workload, to, move: { replica } }): Violation[] => {
      const { key, tolerations } = workloads[workload];
      const { name, taints } = nodes[to];
      const taint = untolerated(taints, tolerations);
      if (!taint) return [];
      const message = `${replica} moves to ${name}, but does not tolerate the taint ${taint.key}${taint.value ? `=${taint.value}` : ''}:${taint.effect}`;
      return [{ rule: 'taint-toleration', slot: index + 1, subject: `${key} ${name}`, excess: '1', message }];
    }),
  );
}
