import { neighboursOf, transferTimesOf } from './cluster.ts';
import { descent } from './descent.ts';
import { Links } from './links.ts';
import type { Policy } from './policy.ts';

/**
 * Policy 3 of the iDynamics paper: keeps heavy traffic on one node or on fast links. A call costs traffic / bandwidth.
 * Without bandwidth data, the cost is the traffic between nodes.
 */
export const bandwidthAware: Policy = {
  name: 'bandwidth-aware',
  summary:
    'Policy 3 of iDynamics: places workloads that exchange heavy traffic on the same nodes, or on nodes with high bandwidth between them. May increase cost.',
  on: (problem) => {
    const links = new Links(problem, neighboursOf(problem), transferTimesOf(problem));
    return descent(problem, links);
  },
};
