import { memoized } from '../values/memoized.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { Tallies } from './tally.ts';

/**
 * Rule keep-spread (option `keepSpread`): no slot gathers all replicas of a workload on one node, or in one zone,
 * if they started in several. Nodes without the label `topology.kubernetes.io/zone` form one zone. Excess 1 per
 * workload, kind and slot.
 */
export function keepSpread({ deployment: indexed, options, replay }: CheckContext): Violation[] {
  if (!options.keepSpread) return [];
  const { workloads, pods } = indexed;
  const kinds = [
    { kind: 'nodes', one: 'node', map: pods.domains.eachNode() },
    { kind: 'zones', one: 'zone', map: pods.domains.zones() },
  ];
  const alone = workloads.map((_, w) => new Set([w]));
  const spreadOver = memoized((workload: number) =>
    kinds.filter(({ map }) => new Set(workloads[workload].counts.map(({ node }) => map.of[node])).size > 1),
  );
  const tallies = new Tallies(indexed);
  return tallies.judge(
    replay,
    (workload) => workloads[workload].counts.length > 1,
    (workload) => {
      for (const { map } of spreadOver(workload)) tallies.of(alone[workload], map);
    },
    ({ workload, to }, slot) =>
      spreadOver(workload).flatMap(({ kind, one, map }): Violation[] => {
        const { key, counts } = workloads[workload];
        const replicas = counts.reduce((sum, { count }) => sum + count, 0);
        if (tallies.of(alone[workload], map).after(map.of[to]) < replicas) return [];
        const message = `the slot puts all ${replicas} replicas of ${key} in a single ${one}; they were spread over several`;
        return [{ rule: 'keep-spread', slot, subject: `${key} ${kind}`, excess: '1', message }];
      }),
  );
}
