import { delaysOf, neighboursOf } from './cluster.ts';
import { descent } from './descent.ts';
import { Links } from './links.ts';
import type { Policy } from './policy.ts';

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
    return descent(problem, links);
  },
};
