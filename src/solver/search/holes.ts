import type { Problem } from '../../model/problem.ts';
import type { ScheduleState } from '../state/schedule-state.ts';
import { firstSlot, misfit } from './fit.ts';
import type { Weights } from './weights.ts';

const NONE = -1;
const BUCKETS = 256;
/** With more locations than this, all share one index and latency is checked per node. */
const MOST_LOCATIONS = 16;
/** Limits per list: feasible nodes compared, and nodes scanned to find them. */
const CANDIDATES = 12;
const EVALUATIONS = 300;

interface Found {
  target: number;
  slot: number;
  misfit: number;
  /** Slots later than this are of no use. */
  readonly latest: number;
}

/** An index of target nodes by location and free capacity, so that best fit need not scan all nodes. */
export class Holes {
  readonly #draft: ScheduleState;
  readonly #weights: Weights;
  /** The number of locations that have lists of their own. */
  readonly #places: number;
  readonly #first: Int32Array;
  readonly #next: Int32Array;
  readonly #back: Int32Array;
  readonly #bucket: Int32Array;
  /** Mean request per resource that nearly all replicas request, others are 0, [resource]. */
  readonly #mean: Float64Array;
  readonly #unit: number;
  /** Nodes in the order in which they were added. */
  readonly #added: number[] = [];
  /** By workload and location: the number of nodes when its search last failed. Only nodes added since can fit. */
  readonly #fullFor = new Map<number, number>();
  /** Nodes looked at. */
  evaluations = 0;

  constructor(draft: ScheduleState, weights: Weights, nodes: Iterable<number>) {
    const { problem } = draft;
    this.#draft = draft;
    this.#weights = weights;
    this.#places = problem.locations <= MOST_LOCATIONS ? problem.locations : 1;
    this.#first = new Int32Array(weights.vectors * this.#places * BUCKETS).fill(NONE);
    this.#next = new Int32Array(problem.nodes).fill(NONE);
    this.#back = new Int32Array(problem.nodes).fill(NONE);
    this.#bucket = new Int32Array(problem.nodes).fill(NONE);
    this.#mean = meanRequests(problem);
    let most = 0;
    for (let n = 0; n < problem.nodes; n++) most = Math.max(most, this.#copies(problem.capacity, n));
    this.#unit = most / (BUCKETS - 1) ** 2 || 1;
    for (const node of nodes) this.add(node);
  }

  add(node: number): void {
    this.#added.push(node);
    this.#insert(node);
  }

  #insert(node: number): void {
    const bucket = this.#listOf(node) * BUCKETS + this.#bucketOf(this.#copies(this.#draft.free, node));
    const head = this.#first[bucket];
    this.#next[node] = head;
    this.#back[node] = NONE;
    if (head !== NONE) this.#back[head] = node;
    this.#first[bucket] = node;
    this.#bucket[node] = bucket;
  }

  remove(node: number): void {
    if (this.#bucket[node] === NONE) return;
    if (this.#back[node] === NONE) this.#first[this.#bucket[node]] = this.#next[node];
    else this.#next[this.#back[node]] = this.#next[node];
    if (this.#next[node] !== NONE) this.#back[this.#next[node]] = this.#back[node];
    this.#bucket[node] = NONE;
  }

  /** Re-indexes a node after its free capacity has changed. */
  refresh(node: number): void {
    if (this.#bucket[node] === NONE) return;
    this.remove(node);
    this.#insert(node);
  }

  /** The node that a replica of a group fits best, and the first slot in which it may move there; −1 when there is none. */
  best(group: number, latest = this.#draft.slots): [target: number, slot: number] {
    const { groupWorkload, groupNode, location, locations, demand } = this.#draft.problem;
    const workload = groupWorkload[group];
    const key = workload * locations + location[groupNode[group]];
    const full = this.#fullFor.get(key);
    const { refusals } = this.#draft;
    const found: Found = { target: NONE, slot: 0, misfit: Number.POSITIVE_INFINITY, latest };
    if (full === undefined) {
      const from = this.#bucketOf(this.#copies(demand, workload));
      for (const vector of this.#weights.vectorsFor(workload)) {
        for (let place = 0; place < this.#places; place++)
          this.#scan(group, vector * this.#places + place, from, found);
        if (found.target !== NONE) break;
      }
    } else {
      this.evaluations += this.#added.length - full;
      for (const node of this.#added.slice(full)) this.#compare(group, node, found);
    }
    // A node refused by a side rule alone may accept the next replica.
    if (found.target === NONE && latest === this.#draft.slots && this.#draft.refusals === refusals)
      this.#fullFor.set(key, this.#added.length);
    return [found.target, found.slot];
  }

  #scan(group: number, list: number, from: number, found: Found): void {
    let candidates = 0;
    let evaluations = 0;
    for (let bucket = from; bucket < BUCKETS; bucket++) {
      for (let node = this.#first[list * BUCKETS + bucket]; node !== NONE; node = this.#next[node]) {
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

  /** @returns whether the node is a candidate at all */
  #compare(group: number, node: number, found: Found): boolean {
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

  #listOf(node: number): number {
    const place = this.#places === 1 ? 0 : this.#draft.problem.location[node];
    return this.#weights.vectorOf[node] * this.#places + place;
  }

  /** The number of mean replicas that fit into a row of amounts. A node with a lower number than a replica cannot hold it. */
  #copies(amounts: Float64Array, row: number): number {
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
const NEARLY_ALL = 0.9;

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
  return sum.map((total, k) => (requesting[k] >= NEARLY_ALL * all ? total / all : 0));
}
