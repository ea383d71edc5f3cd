import { apart, neighboursOf } from './cluster.ts';
import { descent } from './descent.ts';
import { Links } from './links.ts';
import type { Policy } from './policy.ts';

/**
 * Policy 1 of the iDynamics paper: greedily maximizes its equation (3), a replica's traffic with others on the same
 * node.
 */
export const callGraphAware: Policy = {
  name: 'call-graph-aware',
  summary:
    'Policy 1 of iDynamics: places workloads that exchange heavy traffic on the same nodes. May increase cost.',
  on: (problem) => {
    // Maximizing the traffic within nodes is the same as minimizing that between them.
    const links = new Links(problem, neighboursOf(problem), apart(problem));
    return descent(problem, links);
  },
};
