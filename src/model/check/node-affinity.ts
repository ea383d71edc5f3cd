import { matchesAnyTerm } from '../scheduling/node-selection.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { NodeFacts, WorkloadFacts } from './facts.ts';

/**
 * Rule node-affinity: a replica arrives only on a node that has the labels of its `nodeSelector` and matches one of its
 * required terms (Kubernetes: plugin NodeAffinity). Where it runs already it may stay. Excess 1 per workload, node and
 * slot.
 */
export function nodeAffinity({ indexed: { nodes, workloads }, replay }: CheckContext): Violation[] {
  return replay.flatMap(({ carried }, index) =>
    carried.flatMap(({ workload, to, move: { replica } }): Violation[] => {
      const { key } = workloads[workload];
      const { name } = nodes[to];
      if (choosesNode(workloads[workload], nodes[to])) return [];
      const message = `${replica} moves to ${name}, which does not match its node selector or affinity`;
      return [{ rule: 'node-affinity', slot: index + 1, subject: `${key} ${name}`, excess: '1', message }];
    }),
  );
}

export function choosesNode({ nodeSelector, nodeTerms }: WorkloadFacts, node: NodeFacts): boolean {
  return (
    nodeSelector.every(([key, value]) => node.labels.get(key) === value) &&
    (nodeTerms === undefined || matchesAnyTerm(nodeTerms, node))
  );
}
