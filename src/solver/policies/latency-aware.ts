import { delaysOf, neighboursOf } from './cluster.ts';
import { descent } from './descent.ts';
import { Links } from './links.ts';
import type { Policy } from './policy.ts';

/**
 * Policy 2 of the iDynamics paper: minimizes the delay between callers and callees. A request waits for every call,
 * however few bytes it sends, so all calls have the same weight. Calls with a latency limit count even without
 * measured traffic.
 */
export const latencyAware: Policy = {
  name: 'latency-aware',
  summary:
    'Policy 2 of iDynamics: places workloads that call each other on nodes with low latency between them, regardless of traffic volume. May increase cost.',
  weighsDelay: true,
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
    return descent(problem, links);
  },
};
