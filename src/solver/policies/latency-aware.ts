import { delaysOf, hottestFirst, neighboursOf } from './cluster.ts';
import { Links } from './links.ts';
import type { Policy } from './policy.ts';
import { sweep } from './sweep.ts';

/**
 * Policy 2 of the iDynamics paper: little delay to whoever one calls and is called by. A request waits for each call on its way, however
 * few bytes it has, so all calls count the same; those with a latency limit are part of it though nobody measured their
 * bytes.
 */
export const latencyAware: Policy = {
  name: 'latency-aware',
  summary:
    'Policy 2 of iDynamics: places workloads that call each other on nodes with low latency between them, regardless of traffic volume. May increase cost.',
  on: (problem) => {
    const limited = Array.from(problem.callFrom, (from, call) => ({
      from,
      to: problem.callTo[call],
    }));
    const calls = new Map(
      [...problem.traffic, ...limited].map(({ from, to }) => [
        from * problem.workloads + to,
        { from, to, stress: 1 },
      ]),
    );
    const links = new Links(
      problem,
      neighboursOf({
        workloads: problem.workloads,
        traffic: [...calls.values()],
      }),
      delaysOf(problem),
    );
    const workloads = hottestFirst(problem);
    return {
      cost: (placement) => links.total(placement),
      improve: (placement) => sweep(placement, links, workloads),
    };
  },
};
