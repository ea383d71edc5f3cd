import type { PendingPods, Room } from '../../model/problem/room-form.ts';
import type { Problem } from '../../model/problem.ts';
import { shift } from '../communication.ts';

interface Replicas {
  /** Half of the running and pending replicas, rounded up. */
  readonly half: number;
  readonly onNode: Map<number, number>;
  readonly inZone: Map<number, number>;
}

/** How closely the replicas of workloads with pending pods lie together. */
export class ReplicaSpread {
  /** The replicas on one node beyond half of their workload. */
  excess = 0;
  /** The pairs of replicas that share a node, plus those that share a zone. */
  pairs = 0;
  readonly #zoneOf: (node: number) => number;
  readonly #workloads = new Map<number, Replicas>();

  constructor(problem: Problem, { pending, network }: Room) {
    this.#zoneOf = (node) => network?.zoneOfLocation[problem.location[node]] ?? 0;
    for (const { workload, count, spreads } of network ? pending : []) {
      const replicas = count + (problem.replicas[workload] ?? 0);
      if (spreads && replicas > 1)
        this.#workloads.set(workload, {
          half: Math.ceil(replicas / 2),
          onNode: new Map(),
          inZone: new Map(),
        });
    }
  }

  concerns({ workload }: PendingPods): boolean {
    return this.#workloads.has(workload);
  }

  /** The one node that has all of several replicas. */
  soleNode({ workload }: PendingPods): number | undefined {
    const [first, second] = this.#workloads.get(workload)?.onNode ?? [];
    return first && !second && first[1] > 1 ? first[0] : undefined;
  }

  /** What one more replica on the node would add. */
  added(workload: number, node: number): { excess: number; pairs: number } {
    const { half = 1, onNode, inZone } = this.#workloads.get(workload) ?? {};
    const here = onNode?.get(node) ?? 0;
    return { excess: Number(here >= half), pairs: here + (inZone?.get(this.#zoneOf(node)) ?? 0) };
  }

  add(workload: number, node: number, count: number): void {
    const replicas = this.#workloads.get(workload);
    if (!replicas) return;
    const { half, onNode, inZone } = replicas;
    const zone = this.#zoneOf(node);
    const [here, near] = [onNode.get(node) ?? 0, inZone.get(zone) ?? 0];
    this.excess += Math.max(half, here + count) - Math.max(half, here);
    this.pairs += count * (here + near + count - 1);
    shift(onNode, node, count);
    shift(inZone, zone, count);
  }
}
