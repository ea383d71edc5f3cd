import { delaysOf, hottestFirst, neighboursOf } from './cluster.ts';
import { Links } from './links.ts';
import type { Policy } from './policy.ts';
import { sweep } from './sweep.ts';

/**
 * To be copied: a policy that can be written as weights of calls and distances between nodes needs no more than other ones here. One that
 * can't writes `cost` and `improve` itself (`docs/guides/policies.md`).
 */
export const template: Policy = {
  // Lower case with dashes, as in `STRATEGY_CHOICES` and `strategies.ts`.
  name: 'template',
  summary: 'One sentence on which workloads the policy moves, where to, and why.',
  on: (problem) => {
    // Once for a problem: whatever does not depend on where replicas are.
    const links = new Links(problem, neighboursOf(problem), delaysOf(problem));
    const workloads = hottestFirst(problem);
    return {
      // What there should be little of, and a round of steps that lower it.
      cost: (placement) => links.total(placement),
      improve: (placement) => sweep(placement, links, workloads),
    };
  },
};
