/**
 * Simulates releases, in each of which every workload rolls out once. The scheduler prefers empty nodes, so rollouts
 * split free capacity, strand one resource beside another, and carry load between locations.
 */
import type { IndexedSnapshot } from '../indexed-snapshot.ts';
import type { SimulatedScheduler } from '../simulated-scheduler.ts';

const RELEASES = 8;
/** A very large cluster gets only as many rollouts as take this many tests of a node. */
const MOST_TESTS = 10_000_000;
/** Under the default topology spread, a new pod of the same workload weighs about as much as this share of a node. */
const SIBLING = 0.4;
/** Primes above any number of workloads. Each gives another order of the rollouts. */
const STRIDES = [1, 1_000_003, 2_750_159, 15_485_863];

export interface Rollout {
  readonly workload: number;
  /** The nodes that its pods take if they can, and those that they take otherwise. */
  readonly nodes: readonly number[];
  readonly others: readonly number[];
}

interface Simulated extends Rollout {
  readonly requests: readonly (readonly [resource: number, units: number])[];
  readonly hosts: number[];
}

export class Releases {
  readonly #resources: number;
  /** [node * resources + resource] */
  readonly #free: number[];
  readonly #allocatable: number[];
  /** The resources that kube-scheduler scores by default. */
  readonly #scored: number[];
  readonly #rollouts: Simulated[];
  readonly #freeAtStart: number[];
  #tests = 0;
  /** The workloads for whose pod none of their `nodes` has room after some rollout. */
  readonly crowdedOut: ReadonlySet<number>;

  constructor(
    { resources, allocatable, workloads }: IndexedSnapshot,
    start: SimulatedScheduler,
    rollouts: readonly Rollout[],
  ) {
    const { length } = resources;
    this.#resources = length;
    this.#free = allocatable.map((_, cell) =>
      Number(start.freeOn(Math.floor(cell / length), cell % length) ?? Infinity),
    );
    this.#allocatable = allocatable.map((amount) => Number(amount ?? 0) || 1);
    this.#scored = resources.flatMap((name, k) => (name === 'cpu' || name === 'memory' ? k : []));
    this.#rollouts = rollouts.map((rollout) => ({
      ...rollout,
      requests: workloads[rollout.workload].requests.map(({ resource, units }) => [resource, Number(units)]),
      hosts: start.placed[rollout.workload].flatMap(({ node, count }) => new Array<number>(count).fill(node)),
    }));
    this.#freeAtStart = this.#free.slice();
    this.crowdedOut = this.#simulate();
  }

  #simulate(): Set<number> {
    const rollouts = this.#rollouts;
    const crowded = new Set<number>();
    // Each workload remembers one node with room, and looks again only when a pod arrives there.
    const relying = new Map<number, Simulated[]>();
    const findRoom = (rollout: Simulated): void => {
      const node = rollout.nodes.find((each) => this.#fits(rollout, each));
      if (node === undefined) crowded.add(rollout.workload);
      else if (!relying.get(node)?.push(rollout)) relying.set(node, [rollout]);
    };
    for (const rollout of rollouts) findRoom(rollout);
    for (let turn = 0; turn < RELEASES * rollouts.length && this.#tests < MOST_TESTS; turn++) {
      const stride = STRIDES[Math.floor(turn / rollouts.length) % STRIDES.length];
      const rollout = rollouts[(turn * stride) % rollouts.length];
      // A pod that leaves frees room for the others. They must not depend on that, so none leaves at first.
      this.#rollOut(2 * turn < RELEASES * rollouts.length ? { ...rollout, others: [] } : rollout);
      for (const node of new Set(rollout.hosts)) {
        const { kept = [], lost = [] } = Object.groupBy(relying.get(node) ?? [], (other) =>
          this.#fits(other, node) ? 'kept' : 'lost',
        );
        relying.set(node, kept);
        for (const other of lost) findRoom(other);
      }
    }
    return crowded;
  }

  /** Whether the releases bring load to these nodes, and leave less room than the largest of them has. */
  erodes(nodes: readonly number[]): boolean {
    return this.#scored.some((k) => {
      const cells = nodes.map((node) => node * this.#resources + k);
      const [was, left] = [this.#freeAtStart, this.#free].map((free) =>
        cells.reduce((sum, at) => sum + free[at], 0),
      );
      return left < was && cells.some((at) => left < this.#allocatable[at]);
    });
  }

  #rollOut(rollout: Simulated): void {
    const { hosts, nodes, others } = rollout;
    const siblings = new Map<number, number>();
    for (const [replica, old] of hosts.entries()) {
      const node = this.#best(rollout, nodes, siblings) ?? this.#best(rollout, others, siblings) ?? old;
      this.#add(rollout, node, 1);
      this.#add(rollout, old, -1);
      siblings.set(node, (siblings.get(node) ?? 0) + 1);
      hosts[replica] = node;
    }
  }

  /** The scores LeastAllocated and BalancedAllocation add up to the free share of the scarcer resource. */
  #best(
    rollout: Simulated,
    nodes: readonly number[],
    siblings: ReadonlyMap<number, number>,
  ): number | undefined {
    let best: number | undefined;
    let most = -Infinity;
    for (const node of nodes) {
      if (!this.#fits(rollout, node)) continue;
      const row = node * this.#resources;
      this.#add(rollout, node, 1);
      let score = 1;
      for (const k of this.#scored) score = Math.min(score, this.#free[row + k] / this.#allocatable[row + k]);
      score -= SIBLING * (siblings.get(node) ?? 0);
      this.#add(rollout, node, -1);
      if (score > most) [best, most] = [node, score];
    }
    return best;
  }

  #fits({ requests }: Simulated, node: number): boolean {
    this.#tests++;
    for (const request of requests)
      if (request[1] > this.#free[node * this.#resources + request[0]]) return false;
    return true;
  }

  #add({ requests }: Simulated, node: number, count: number): void {
    for (const request of requests) this.#free[node * this.#resources + request[0]] -= count * request[1];
  }
}
