/**
 * An index of target nodes for best fit, which avoids scanning all nodes for every replica.
 *
 * Nodes are divided into partitions by price vector (`weights.ts`) and location. Within a partition they are in
 * buckets by free capacity, each a doubly linked list. A query starts at the smallest bucket that can hold the
 * replica and compares the first few nodes that are feasible. The best has the least `misfit` (`fit.ts`). A query also
 * returns the slot of the move: a plan runs in numbered slots, and the moves of one slot run at once.
 */
import type { Problem } from '../../model/problem.ts';
import type { ScheduleState } from '../state/schedule-state.ts';
import { firstSlot, misfit } from './fit.ts';
import type { Weights } from './weights.ts';

const NONE = -1;
const BUCKETS = 256;
/** With more locations than this, all share one index and latency is checked per node. */
const MAX_LOCATIONS = 16;
/** Limits per partition: feasible nodes compared, and nodes scanned to find them. */
const CANDIDATES = 12;
const EVALUATIONS = 300;

/** The best target of a query so far. */
interface BestTarget {
  target: number;
  slot: number;
  misfit: number;
  /** The last slot that the caller accepts. */
  readonly latest: number;
}

export class BestFitIndex {
  readonly #draft: ScheduleState;
  readonly #weights: Weights;
  /** The number of locations that the partitions distinguish. */
  readonly #locations: number;
  /** The first node of each list, [partition * BUCKETS + bucket]. */
  readonly #first: Int32Array;
  /** The links of each node, and the index in `#first` of its list, [node]. */
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  readonly #bucket: Int32Array;
  /** The mean request; 0 for a resource that is not indexed, [resource]. */
  readonly #mean: Float64Array;
  /** Scales sizes so that the largest node falls into the last bucket. */
  readonly #unit: number;
  /** Nodes in the order in which they were added. */
  readonly #added: number[] = [];
  /**
   * By workload and source location: the length of `#added` when a query last failed. Later queries try only the nodes
   * added since. That may miss a target, but never gives an invalid one.
   */
  readonly #failedAt = new Map<number, number>();
  /** Nodes evaluated so far, a measure of work. */
  evaluations = 0;

  constructor(draft: ScheduleState, weights: Weights, nodes: Iterable<number>) {
    const { problem } = draft;
    this.#draft = draft;
    this.#weights = weights;
    this.#locations = problem.locations <= MAX_LOCATIONS ? problem.locations : 1;
    this.#first = new Int32Array(weights.vectors * this.#locations * BUCKETS).fill(NONE);
    this.#next = new Int32Array(problem.nodes).fill(NONE);
    this.#previous = new Int32Array(problem.nodes).fill(NONE);
    this.#bucket = new Int32Array(problem.nodes).fill(NONE);
    this.#mean = meanRequests(problem);
    let largest = 0;
    for (let n = 0; n < problem.nodes; n++) largest = Math.max(largest, this.#sizeOf(problem.capacity, n));
    this.#unit = largest / (BUCKETS - 1) ** 2 || 1;
    for (const node of nodes) this.add(node);
  }

  add(node: number): void {
    this.#added.push(node);
    this.#insert(node);
  }

  #insert(node: number): void {
    const bucket = this.#partitionOf(node) * BUCKETS + this.#bucketOf(this.#sizeOf(this.#draft.free, node));
    const head = this.#first[bucket];
    this.#next[node] = head;
    this.#previous[node] = NONE;
    if (head !== NONE) this.#previous[head] = node;
    this.#first[bucket] = node;
    this.#bucket[node] = bucket;
  }

  remove(node: number): void {
    if (this.#bucket[node] === NONE) return;
    if (this.#previous[node] === NONE) this.#first[this.#bucket[node]] = this.#next[node];
    else this.#next[this.#previous[node]] = this.#next[node];
    if (this.#next[node] !== NONE) this.#previous[this.#next[node]] = this.#previous[node];
    this.#bucket[node] = NONE;
  }

  /** Re-indexes a node after its free capacity has changed. */
  refresh(node: number): void {
    if (this.#bucket[node] === NONE) return;
    this.remove(node);
    this.#insert(node);
  }

  /**
   * The node that a replica of the group fits best and the first slot in which it may move there; [−1, 0] if there
   * is none.
   */
  best(group: number, latest = this.#draft.slots): [target: number, slot: number] {
    const { groupWorkload, groupNode, location, locations, demand } = this.#draft.problem;
    const workload = groupWorkload[group];
    const key = workload * locations + location[groupNode[group]];
    const failedAt = this.#failedAt.get(key);
    const { refusals } = this.#draft;
    const found: BestTarget = { target: NONE, slot: 0, misfit: Number.POSITIVE_INFINITY, latest };
    if (failedAt === undefined) {
      const from = this.#bucketOf(this.#sizeOf(demand, workload));
      for (const vector of this.#weights.vectorsFor(workload)) {
        for (let locationIndex = 0; locationIndex < this.#locations; locationIndex++)
          this.#scan(group, vector * this.#locations + locationIndex, from, found);
        if (found.target !== NONE) break;
      }
    } else {
      this.evaluations += this.#added.length - failedAt;
      for (const node of this.#added.slice(failedAt)) this.#compare(group, node, found);
    }
    // A node refused by a side rule alone may accept the next replica.
    if (found.target === NONE && latest === this.#draft.slots && this.#draft.refusals === refusals)
      this.#failedAt.set(key, this.#added.length);
    return [found.target, found.slot];
  }

  #scan(group: number, partition: number, from: number, found: BestTarget): void {
    let candidates = 0;
    let evaluations = 0;
    for (let bucket = from; bucket < BUCKETS; bucket++) {
      for (let node = this.#first[partition * BUCKETS + bucket]; node !== NONE; node = this.#next[node]) {
        evaluations += 1;
        if (evaluations > EVALUATIONS || candidates === CANDIDATES) {
          this.evaluations += evaluations;
          return;
        }
        if (this.#compare(group, node, found)) candidates += 1;
      }
    }
    this.evaluations += evaluations;
  }

  /**
   * Records the node if it is the best so far.
   * @returns whether the replica may move there
   */
  #compare(group: number, node: number, found: BestTarget): boolean {
    const slot = firstSlot(this.#draft, group, node, found.latest);
    if (slot === 0) return false;
    const value = misfit(this.#draft, this.#weights, this.#draft.problem.groupWorkload[group], node);
    if (value < found.misfit || (value === found.misfit && node < found.target)) {
      found.misfit = value;
      found.target = node;
      found.slot = slot;
    }
    return true;
  }

  #partitionOf(node: number): number {
    const locationIndex = this.#locations === 1 ? 0 : this.#draft.problem.location[node];
    return this.#weights.vectorOf[node] * this.#locations + locationIndex;
  }

  /**
   * The size of a row of amounts: how many mean replicas fit into it. A node of smaller size than a replica cannot
   * hold it.
   */
  #sizeOf(amounts: Float64Array, row: number): number {
    const mean = this.#mean;
    let least = Number.POSITIVE_INFINITY;
    for (let k = 0; k < mean.length; k++)
      if (mean[k] > 0) least = Math.min(least, amounts[row * mean.length + k] / mean[k]);
    return Number.isFinite(least) ? Math.max(0, least) : 0;
  }

  /** The bucket of a size; small sizes get finer buckets. Rounds down, so every node that fits is in this one or a higher one. */
  #bucketOf(available: number): number {
    return Math.min(BUCKETS - 1, Math.floor(Math.sqrt(available / this.#unit)));
  }
}

/** A resource is indexed if at least this share of the replicas requests it. */
const MIN_REQUESTING_SHARE = 0.9;

function meanRequests({ workloads, resources, demand, replicas }: Problem): Float64Array {
  const sum = new Float64Array(resources);
  const requesting = new Float64Array(resources);
  let all = 0;
  for (let w = 0; w < workloads; w++) {
    all += replicas[w];
    for (let k = 0; k < resources; k++) {
      const amount = demand[w * resources + k];
      sum[k] += amount * replicas[w];
      if (amount > 0) requesting[k] += replicas[w];
    }
  }
  return sum.map((total, k) => (requesting[k] >= MIN_REQUESTING_SHARE * all ? total / all : 0));
}
