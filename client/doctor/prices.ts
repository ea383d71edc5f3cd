import type { ClusterState } from '../cluster/state.ts';
import type { Finding } from './finding.ts';

/** Nodes without a price. `plan` and the agent estimate one from the node's size. */
export function nodesWithoutPrice({ snapshot: { nodes } }: Pick<ClusterState, 'snapshot'>): Finding[] {
  const unknown = nodes.filter(({ pricePerHour }) => pricePerHour === undefined);
  if (unknown.length === 0) return [];
  return [
    {
      severity: 'warning',
      code: 'no-price',
      objects: unknown.map(({ name }) => `Node ${name}`),
      reason: 'These nodes have no price, so plans estimate one, and their savings are estimates',
      remedy: 'Set prices with --prices FILE, --opencost URL, or the annotation restow.dev/price-per-hour',
    },
  ];
}
