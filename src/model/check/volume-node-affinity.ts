import { matchesAnyTerm } from '../scheduling/node-selection.ts';
import type { Volume } from '../snapshot/volumes.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { NodeFacts } from './facts.ts';

/**
 * Rule volume-node-affinity: a replica arrives only on a node from which each of its volumes can be reached (Kubernetes: plugins
 * VolumeBinding and VolumeZone). Excess 1 per workload, node and slot.
 */
export function volumeNodeAffinity({ indexed: { nodes, workloads }, replay }: CheckContext): Violation[] {
  return replay.flatMap(({ carried }, index) =>
    carried.flatMap(({ workload, to, volumes, move: { replica } }): Violation[] => {
      if (reachesVolumes(volumes, nodes[to])) return [];
      const { key } = workloads[workload];
      const { name } = nodes[to];
      const message = `${replica} moves to ${name}, which does not match the node affinity of one of its volumes`;
      return [
        { rule: 'volume-node-affinity', slot: index + 1, subject: `${key} ${name}`, excess: '1', message },
      ];
    }),
  );
}

export function reachesVolumes(volumes: readonly Volume[], node: NodeFacts): boolean {
  return volumes.every(
    ({ nodeAffinity }) => !nodeAffinity || matchesAnyTerm(nodeAffinity.required.nodeSelectorTerms, node),
  );
}
