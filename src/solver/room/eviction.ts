/** Frees room on a node by moving its replicas, which may in turn need room elsewhere. */
import type { Layout } from './layout.ts';

/** Replicas that one attempt on a node tries to relocate. */
const MOST_STEPS = 60;
/** Nodes on which a replica that fits nowhere tries to evict others. */
const MOST_SECOND_NODES = 4;

/** The fewest replicas that must leave the node before a pod of the template fits; infinite if that is not enough. */
export function leastEvictions(layout: Layout, template: number, node: number): number {
  const { resources, demand } = layout.room;
  let least = 0;
  layout.evaluations += 2;
  for (let k = 0; k < resources && Number.isFinite(least); k++) {
    const amount = demand[template * resources + k];
    let short = amount > 0 ? amount - layout.free[node * resources + k] : 0;
    if (short <= 0) continue;
    let count = 0;
    for (const size of movableSizes(layout, node, k))
      if (short > 0) [short, count] = [short - size, count + 1];
    least = short > 0 ? Number.POSITIVE_INFINITY : Math.max(least, count);
  }
  return least;
}

/** The requests of the replicas that can still leave the node, the largest first. */
export function movableSizes(layout: Layout, node: number, resource: number): number[] {
  const { resources, release } = layout.room;
  const sizes: number[] = [];
  for (const group of layout.groupsOn[node]) {
    const size = layout.problem.groupMovable[group] ? release[group * resources + resource] : 0;
    for (let i = 0; size > 0 && i < layout.state.left[group]; i++) sizes.push(size);
  }
  layout.evaluations += 10 + 4 * layout.groupsOn[node].length;
  return sizes.sort((a, b) => b - a);
}

export class Evictor {
  readonly #layout: Layout;
  readonly #rank: (group: number, node: number) => number;
  /** Groups that found no target even by evicting others. */
  readonly #stuck = new Set<number>();
  /** The nodes that are being cleared. */
  readonly #closed: number[] = [];
  #steps = 0;

  /** @param rank orders the targets of a replica, the lowest first; infinite excludes one */
  constructor(layout: Layout, rank: (group: number, node: number) => number) {
    this.#layout = layout;
    this.#rank = rank;
  }

  /**
   * Moves replicas off the node until `finish` succeeds. Changes nothing if it fails.
   * @param most moves in all
   */
  clear(node: number, template: number, most: number, finish: () => boolean): boolean {
    this.#steps = MOST_STEPS + this.#layout.groupsOn[node].length;
    return this.#clear(node, template, this.#layout.state.moves + most, finish);
  }

  /** Moves one replica of the group to the best target that has or can get room. @param most moves in all */
  relocate(group: number, most: number): boolean {
    this.#steps = MOST_STEPS;
    this.#closed.push(this.#layout.problem.groupNode[group]);
    const isMoved = this.#relocate(group, this.#layout.state.moves + most);
    this.#closed.pop();
    return isMoved;
  }

  #clear(node: number, template: number, limit: number, finish: () => boolean): boolean {
    const layout = this.#layout;
    const search = (excluded: ReadonlySet<number>): boolean => {
      const least = leastEvictions(layout, template, node);
      if (least === 0 && finish()) return true;
      if (layout.state.moves + Math.max(1, least) > limit || !Number.isFinite(least)) return false;
      const tried = new Set(excluded);
      for (const group of this.#helpful(node, template, least)) {
        if (tried.has(group) || this.#stuck.has(group) || this.#steps-- <= 0) continue;
        const mark = layout.changes.length;
        if (this.#relocate(group, limit - Math.max(0, least - 1)) && search(tried)) return true;
        layout.rollBack(mark);
        tried.add(group);
      }
      return false;
    };
    this.#closed.push(node);
    const isCleared = search(new Set());
    this.#closed.pop();
    return isCleared;
  }

  /** The groups whose departure helps, those that cover most of the shortage first, and of these the smallest. */
  #helpful(node: number, template: number, least: number): number[] {
    const layout = this.#layout;
    const { resources, demand, release, devices } = layout.room;
    const rated = layout.groupsOn[node]
      .filter((group) => layout.problem.groupMovable[group] && layout.state.left[group] > 0)
      .map((group) => {
        let [cover, size] = [0, 0];
        for (let k = 0; k < resources; k++) {
          const [amount, freed] = [demand[template * resources + k], release[group * resources + k]];
          const short = amount - layout.free[node * resources + k];
          if (amount > 0 && short > 0) cover += Math.min(1, freed / short);
          if (amount > 0) size += freed / amount;
        }
        const hasShare = devices[node]?.resources.some((k) => release[group * resources + k] > 0);
        return { group, cover, size, helps: least > 0 ? cover > 0 : hasShare || layout.isCounted(group) };
      });
    layout.evaluations += 10 * rated.length;
    return rated
      .filter(({ helps }) => helps)
      .sort((a, b) => b.cover - a.cover || a.size - b.size)
      .map(({ group }) => group);
  }

  #relocate(group: number, limit: number): boolean {
    const layout = this.#layout;
    const workload = layout.problem.groupWorkload[group];
    const [open, full]: number[][] = [[], []];
    for (let node = 0; node < layout.problem.nodes; node++)
      if (layout.mayMove(group, node) && !layout.isSurplus(node) && !this.#closed.includes(node))
        (layout.hasCapacity(workload, node) ? open : full).push(node);
    const ranked = (nodes: number[], key: (node: number) => number): number[] => {
      layout.evaluations += 8 * nodes.length;
      return nodes
        .map((node) => ({ node, rank: this.#rank(group, node) + key(node) }))
        .filter(({ rank }) => Number.isFinite(rank))
        .sort((a, b) => a.rank - b.rank)
        .map(({ node }) => node);
    };
    if (ranked(open, () => 0).some((node) => layout.move(group, node))) return true;
    if (this.#closed.length > 1 || layout.state.moves + 2 > limit) return false;
    const isMoved = ranked([...open, ...full], (node) => leastEvictions(layout, workload, node))
      .slice(0, MOST_SECOND_NODES)
      .some((node) => this.#clear(node, workload, limit - 1, () => layout.move(group, node)));
    if (!isMoved) this.#stuck.add(group);
    return isMoved;
  }
}
