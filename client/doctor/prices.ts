import type { ClusterState } from '../cluster/source.ts';
import type { Finding } from './finding.ts';

/** Nodes without a price. Plans save nothing by emptying them, and never fill an empty one. */
export function nodesWithoutPrice({ snapshot: { nodes } }: Pick<ClusterState, 'snapshot'>): Finding[] {
  const unknown = nodes.filter(({ pricePerHour }) => pricePerHour === undefined);
  if (unknown.length === 0) return [];
  const isNoneKnown = unknown.length === nodes.length;
  return [
    {
      severity: isNoneKnown ? 'error' : 'warning',
      code: 'no-price',
      objects: unknown.map(({ name }) => `Node ${name}`),
      reason: isNoneKnown
        ? 'No node has a price, so a plan cannot save anything'
        : 'These nodes have no price, so emptying them counts as no saving, and they receive no pods while empty',
      remedy: 'Set prices with --prices FILE, --opencost URL, or the annotation restow.dev/price-per-hour',
    },
  ];
}
