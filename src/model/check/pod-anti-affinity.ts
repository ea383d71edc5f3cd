import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { Apart } from './pod-facts.ts';
import { Tallies } from './tally.ts';

/**
 * Rule pod-anti-affinity (Kubernetes: plugin InterPodAffinity): in any order of the slot, a replica arrives in no
 * domain with a copy that one of its required terms matches, or with a copy whose term matches it. A node without
 * the topology key is in no domain. Excess 1 per workload, node and slot.
 */
export function podAntiAffinity({ indexed, replay }: CheckContext): Violation[] {
  const { nodes, workloads, pods } = indexed;
  const tallies = new Tallies(indexed);
  return tallies.judge(
    replay,
    (workload) => pods.antiAffinity[workload].length > 0,
    (workload) => {
      for (const term of pods.antiAffinity[workload]) tallies.of(keptAway(term, workload), term.map);
    },
    ({ workload, to, move: { replica } }, slot): Violation[] => {
      const broken = pods.antiAffinity[workload].find((term) => {
        const counted = keptAway(term, workload);
        const domain = term.map.of[to];
        // The arriving replica does not conflict with itself.
        return domain >= 0 && tallies.of(counted, term.map).most(domain) > Number(counted.has(workload));
      });
      if (!broken) return [];
      const { key } = workloads[workload];
      const { name } = nodes[to];
      const message = `${replica} moves to ${name}, where it may violate a required pod anti-affinity for ${broken.topologyKey}`;
      return [{ rule: 'pod-anti-affinity', slot, subject: `${key} ${name}`, excess: '1', message }];
    },
  );
}

/** The workloads whose copies conflict with this one under the term. */
export function keptAway({ matched, holders, both }: Apart, workload: number): ReadonlySet<number> {
  if (!holders.has(workload)) return holders;
  return matched.has(workload) ? both : matched;
}
