import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { CarriedMove } from './facts.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import type { Near } from './pod-facts.ts';
import { Tallies } from './tally.ts';

/**
 * Rule pod-affinity (Kubernetes: plugin InterPodAffinity): a replica arrives only on a node with the topology keys
 * of all its required terms. In any order of the slot, each of these domains must hold a replica that matches all
 * terms, unless the arriving replica is the only match. Excess 1 per workload, node and slot.
 */
export function podAffinity({ indexed, replay }: CheckContext): Violation[] {
  const { nodes, workloads, pods } = indexed;
  const tallies = new Tallies(indexed);
  const near = (workload: number) => pods.affinity[workload] as Near;
  return tallies.judge(
    replay,
    (workload) => pods.affinity[workload] !== undefined,
    (workload) => {
      const { counted, maps } = near(workload);
      for (const map of maps) tallies.of(counted, map);
    },
    (move, slot): Violation[] => {
      const { workload, to } = move;
      const { counted, keys, maps } = near(workload);
      const isFirst = isOnlyOne(indexed, near(workload), move);
      const wanting = maps.findIndex(
        (map) => map.of[to] < 0 || !(isFirst || tallies.of(counted, map).fewest(map.of[to]) >= 1),
      );
      if (wanting < 0) return [];
      const { key } = workloads[workload];
      const { name } = nodes[to];
      const message = `${move.move.replica} moves to ${name}, where its required pod affinity for ${keys[wanting]} may not be satisfied`;
      return [{ rule: 'pod-affinity', slot, subject: `${key} ${name}`, excess: '1', message }];
    },
  );
}

/** Kubernetes places a pod that matches its own terms anywhere, if no other matching pod is in any domain. */
function isOnlyOne(
  { workloads }: IndexedSnapshot,
  { counted, maps }: Near,
  { workload, start, move }: CarriedMove,
): boolean {
  if (!counted.has(workload)) return false;
  let others = -1;
  for (const w of counted) for (const { count } of workloads[w].counts) others += count;
  return others === 0 && (move.mode === 'recreate' || maps.every(({ of }) => of[start] < 0));
}
