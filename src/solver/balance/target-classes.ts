/** Groups the nodes that the objective of `rebalance` cannot tell apart, without a visit to every node for every move. */
import type { Problem } from '../../model/problem.ts';
import { memoized } from '../../model/values/memoized.ts';

/** A workload's replicas over the domains of one spread. */
interface Counts {
  readonly spread: { readonly domainOf: Int32Array };
  readonly counts: ReadonlyMap<number, number>;
}

/** Equal nodes. The emptiest come first, and among those the lowest index. */
export interface TargetClass {
  readonly first: number;
  nodes(): Generator<number>;
}

/** The most nodes in all cached partitions, which limits their memory. */
const MOST_CACHED = 1_000_000;

export class TargetClasses {
  work = 0;
  readonly #location: Problem['location'];
  readonly #hosted: Int32Array;
  readonly #partitions = new Map<string, Int32Array[]>();
  #topologies = 0;
  /** `nodeOf` is set where each domain is one node. */
  readonly #topologyOf = memoized((domainOf: Int32Array): { id: number; nodeOf?: Int32Array } => {
    const [id, nodeOf] = [this.#topologies++, new Int32Array(domainOf.length).fill(-1)];
    for (let node = 0; node < domainOf.length; node++) {
      if (domainOf[node] < 0) continue;
      if (nodeOf[domainOf[node]] >= 0) return { id };
      nodeOf[domainOf[node]] = node;
    }
    return { id, nodeOf };
  });

  /** @param hosted the replicas on each node, which the caller keeps up to date */
  constructor({ location }: Problem, hosted: Int32Array) {
    this.#location = location;
    this.#hosted = hosted;
  }

  /**
   * @param isTied whether the workload's location matters
   * @returns the classes in the order of their first nodes, and the key that is equal within a class
   */
  of(
    tallies: readonly Counts[],
    isTied: boolean,
  ): { classes: TargetClass[]; keyOf: (node: number) => string } {
    const all = tallies.map(({ spread: { domainOf }, counts }) => ({
      domainOf,
      counts,
      ...this.#topologyOf(domainOf),
    }));
    const keyWith =
      (isCounted: boolean) =>
      (node: number): string =>
        all.reduce(
          (key, { domainOf, counts, nodeOf }) => {
            const domain = domainOf[node];
            return `${key} ${nodeOf && domain >= 0 ? (isCounted && counts.get(domain)) || 0 : domain}`;
          },
          isTied ? `${this.#location[node]}` : '',
        );
    // Only a node with counted replicas differs from the rest of its part.
    const occupied = new Set(
      all.flatMap(({ counts, nodeOf }) =>
        nodeOf ? Array.from(counts.keys(), (domain) => nodeOf[domain]) : [],
      ),
    );
    const parts = this.#partition(`${isTied} ${all.map(({ id }) => id)}`, keyWith(false));
    const hosts = Map.groupBy(Int32Array.from(occupied).sort(), keyWith(true));
    const classes = [
      ...parts.map((nodes) => this.#classOf(nodes, occupied)),
      ...hosts.values().map((nodes) => this.#classOf(Int32Array.from(nodes))),
    ].filter(({ first }) => first >= 0);
    this.work += this.#hosted.length / 200 + occupied.size;
    classes.sort((a, b) => this.#hosted[a.first] - this.#hosted[b.first] || a.first - b.first);
    return { classes, keyOf: keyWith(true) };
  }

  #partition(name: string, keyOf: (node: number) => string): Int32Array[] {
    const known = this.#partitions.get(name);
    if (known) return known;
    if (this.#partitions.size * this.#hosted.length > MOST_CACHED) this.#partitions.clear();
    const parts = Array.from(Map.groupBy(this.#hosted.keys(), keyOf).values(), (nodes) =>
      Int32Array.from(nodes),
    );
    this.#partitions.set(name, parts);
    this.work += this.#hosted.length / 4;
    return parts;
  }

  #classOf(nodes: Int32Array, except?: ReadonlySet<number>): TargetClass {
    const first = emptiest(nodes, this.#hosted, -1, except);
    return { first, nodes: () => this.#emptiestFirst(nodes, first, except) };
  }

  /** Most callers take one of the first nodes, so a scan for each number of replicas is faster than sorting. */
  *#emptiestFirst(nodes: Int32Array, first: number, except?: ReadonlySet<number>): Generator<number> {
    const hosted = this.#hosted;
    for (let next = first; next >= 0; next = emptiest(nodes, hosted, hosted[next], except)) {
      yield next;
      this.work += nodes.length / 100;
      yield* equallyFull(nodes, hosted, next).filter((node) => !except?.has(node));
    }
  }
}

/** The first node with the fewest replicas above a number; −1 if there is none. */
function emptiest(
  nodes: Int32Array,
  hosted: Int32Array,
  above: number,
  except?: ReadonlySet<number>,
): number {
  let best = -1;
  let fewest = 2 ** 30;
  for (let i = 0; i < nodes.length; i++) {
    const count = hosted[nodes[i]];
    if (count >= fewest || count <= above || except?.has(nodes[i])) continue;
    best = nodes[i];
    fewest = count;
  }
  return best;
}

/** The later nodes that have as many replicas as this one. */
function equallyFull(nodes: Int32Array, hosted: Int32Array, node: number): number[] {
  const found: number[] = [];
  for (let i = nodes.indexOf(node) + 1; i < nodes.length; i++)
    if (hosted[nodes[i]] === hosted[node]) found.push(nodes[i]);
  return found;
}
