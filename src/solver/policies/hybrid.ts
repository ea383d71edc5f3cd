import { delaysOf, neighboursOf } from './cluster.ts';
import { colocate } from './colocate.ts';
import { descent } from './descent.ts';
import { Links } from './links.ts';
import { perturb } from './perturb.ts';
import type { Policy } from './policy.ts';
import { swap } from './swap.ts';

/** Policy 4 of the iDynamics paper: a local search on its equation (4), Σ traffic × delay. */
export const hybrid: Policy = {
  name: 'hybrid',
  summary:
    'Policy 4 of iDynamics: places workloads that exchange heavy traffic on nodes with low latency between them. May increase cost.',
  weighsDelay: true,
  on: (problem) => {
    const links = new Links(problem, neighboursOf(problem), delaysOf(problem));
    return descent(problem, links, [
      { search: swap, batches: (workloads) => workloads.map((workload) => [workload]) },
      { search: colocate },
      { search: perturb },
    ]);
  },
};
