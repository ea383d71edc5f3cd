import { apart, hottestFirst, neighboursOf } from './cluster.ts';
import { Links } from './links.ts';
import type { Policy } from './policy.ts';
import { sweep } from './sweep.ts';

/** Policy 1 of the iDynamics paper: greedy on its equation (3), the traffic of a replica with those on the same node. */
export const callGraphAware: Policy = {
  name: 'call-graph-aware',
  summary:
    'Policy 1 of iDynamics: places workloads that exchange heavy traffic on the same nodes. May increase cost.',
  on: (problem) => {
    // What is not on the same node is lost, so the highest score is the least cost.
    const links = new Links(problem, neighboursOf(problem), apart(problem));
    const workloads = hottestFirst(problem);
    return {
      cost: (placement) => links.total(placement),
      improve: (placement) => sweep(placement, links, workloads),
    };
  },
};
