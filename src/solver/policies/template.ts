import { delaysOf, hottestFirst, neighboursOf } from './cluster.ts';
import { Links } from './links.ts';
import type { Policy } from './policy.ts';
import { sweep } from './sweep.ts';

/**
 * A starting point to copy. A policy whose cost is call weights times distances between nodes needs only its own
 * weights and distances. Any other implements `cost` and `improve` itself (`docs/guides/policies.md`).
 */
export const template: Policy = {
  // Lower case with dashes, as in `STRATEGY_CHOICES` and `strategies.ts`.
  name: 'template',
  summary: 'One sentence on which workloads the policy moves, where to, and why.',
  on: (problem) => {
    // This runs once per problem, so precompute here whatever does not depend on the placement.
    const links = new Links(problem, neighboursOf(problem), delaysOf(problem));
    const workloads = hottestFirst(problem);
    return {
      // The cost to minimize, and one round of moves that lower it.
      cost: (placement) => links.total(placement),
      improve: (placement) => sweep(placement, links, workloads),
    };
  },
};
