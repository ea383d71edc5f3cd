/** What no plan can do for pending pods. The bounds count capacity and node constraints, and ignore all other rules. */
import type { PendingPods } from '../../model/problem/room-form.ts';
import { sum } from '../core/sum.ts';
import { leastEvictions, movableSizes } from './eviction.ts';
import { Layout, type RoomProblem } from './layout.ts';

const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b));
/** Beyond these many kinds of pods, or multiples of their common size, the bound on moves is coarser. */
const [MOST_KINDS, EXACT_STEPS] = [16, 256];

export class RoomBounds {
  /** The cluster before any move. */
  readonly start: Layout;
  /** The pods that fit on some node once its movable replicas are gone, if their whole gang does. */
  readonly placeable: readonly PendingPods[];
  readonly #nodes: number[];
  readonly #pools = new Map<string, number>();

  constructor(problem: RoomProblem) {
    this.start = new Layout(problem);
    this.#nodes = [...problem.nodeNames.keys()];
    const { pending } = problem.room;
    const impossible = new Set(pending.filter((pod) => !this.fitsAlone(pod)));
    const broken = new Set([...impossible].map(({ gang }) => gang));
    for (const [gang, members] of Map.groupBy(pending, (pod) => pod.gang))
      if (gang && this.scarceResource(members, (pod) => pod.count) >= 0) broken.add(gang);
    this.placeable = pending.filter((pod) => !impossible.has(pod) && !(pod.gang && broken.has(pod.gang)));
  }

  fitsAlone({ allowed, template }: PendingPods): boolean {
    return this.#nodes.some((n) => allowed[n] && Number.isFinite(leastEvictions(this.start, template, n)));
  }

  amountOf({ template }: PendingPods, resource: number): number {
    return this.start.room.demand[template * this.start.room.resources + resource];
  }

  /** The most of a resource that moves can bring together. @param withNew whether unbilled nodes count */
  pooled(resource: number, withNew = true): number {
    const { problem, room, free } = this.start;
    const known = this.#pools.get(`${resource} ${withNew}`);
    if (known !== undefined) return known;
    const amounts = this.#nodes.map((node) => {
      const isUsable = problem.open[node] || room.pending.some(({ allowed }) => allowed[node]);
      if (!isUsable || (room.unbilled[node] && !withNew)) return 0;
      return Math.max(0, free[node * room.resources + resource]) * (1 + (problem.unlisted?.[node] ?? 0));
    });
    // A replacement may request less than its original.
    const shrinkage = [...problem.groupWorkload].map((w, group) => {
      const less =
        room.release[group * room.resources + resource] - room.demand[w * room.resources + resource];
      return problem.groupMovable[group] * problem.groupCount[group] * Math.max(0, less);
    });
    const total = sum(amounts) - beyondCeilings(problem, amounts) + sum(shrinkage);
    this.#pools.set(`${resource} ${withNew}`, total);
    return total;
  }

  /** A resource of which the cluster cannot free enough for these pods together, or −1. */
  scarceResource(pods: readonly PendingPods[], count: (pod: PendingPods) => number): number {
    return this.start.room.resourceNames.findIndex(
      (_, k) => sum(pods.map((pod) => count(pod) * this.amountOf(pod, k))) > this.pooled(k),
    );
  }

  /** The most pods of at least this priority that any plan places. */
  mostPlaced(priority: number): number {
    const pods = this.placeable.filter((pod) => pod.priority >= priority);
    const pending = pods.filter(({ isSurge }) => !isSurge);
    const fitting = this.start.room.resourceNames.map((_, k) => {
      let left = this.pooled(k);
      return this.#amounts(pending, k).filter((amount) => {
        left -= amount;
        return left >= 0;
      }).length;
    });
    const countOf = (some: readonly PendingPods[]): number => sum(some.map(({ count }) => count));
    return Math.min(countOf(pending), ...fitting) + countOf(pods) - countOf(pending);
  }

  /**
   * The fewest moves that place this many pods without a new node; infinite if none do.
   * @param enough a result from which on the exact value does not matter
   */
  leastMoves(placed: number, enough: number): number {
    const skipped = sum(this.placeable.map(({ count }) => count)) - placed;
    const pending = this.placeable.filter(({ isSurge }) => !isSurge);
    const rollouts = this.placeable.filter(({ isSurge }) => isSurge).map((pod) => [pod]);
    let least = 0;
    for (const together of [pending, ...rollouts]) {
      const needOf = (weightOf: (pod: PendingPods) => number): number => {
        const weights = together.flatMap((pod) => new Array<number>(pod.count).fill(weightOf(pod)));
        return sum(weights.sort((a, b) => b - a).slice(skipped));
      };
      const marginal = new Map(
        together.slice(0, MOST_KINDS).map((pod) => [pod, this.#marginalEvictions(pod)]),
      );
      for (let k = 0; k < this.start.room.resources; k++) {
        const sizeOf = (pod: PendingPods): number => this.amountOf(pod, k);
        if (needOf(sizeOf) > this.pooled(k, false)) return Number.POSITIVE_INFINITY;
        const largest = together.reduce((most, pod) => Math.max(most, sizeOf(pod)), 0);
        const weightings = [
          sizeOf,
          (pod: PendingPods) => Number(largest > 0 && sizeOf(pod) === largest),
          (pod: PendingPods) => (sizeOf(pod) > 0 ? (marginal.get(pod) ?? 0) : 0),
        ];
        for (const weightOf of weightings.filter((each) => least < enough && needOf(each) > 0))
          least = Math.max(least, this.#movesToGain(together, k, weightOf, needOf(weightOf), enough));
      }
    }
    return least;
  }

  /** The evictions that the last of these pods needs if each takes a node of its own. */
  #marginalEvictions({ allowed, template, count }: PendingPods): number {
    const costs = this.#nodes
      .filter((node) => allowed[node] && !this.start.room.unbilled[node])
      .map((node) => leastEvictions(this.start, template, node))
      .filter(Number.isFinite)
      .sort((a, b) => a - b);
    return costs[Math.min(count, costs.length) - 1] ?? 0;
  }

  /** The least price of the new nodes that this many pods need for capacity alone, in money units. */
  leastNewPrice(placed: number): number {
    const { problem, room } = this.start;
    const pending = this.placeable.filter(({ isSurge }) => !isSurge);
    const skipped = sum(this.placeable.map(({ count }) => count)) - placed;
    const fresh = this.#nodes.filter((node) => room.unbilled[node]);
    const prices = room.resourceNames.map((_, k) => {
      const amounts = this.#amounts(pending, k);
      const short = sum(amounts.slice(0, Math.max(0, amounts.length - skipped))) - this.pooled(k, false);
      const rate = Math.min(
        ...fresh.map((n) => problem.bill[n] / (room.capacity[n * room.resources + k] || 1e-9)),
      );
      return short > 0 ? Math.floor(short * rate) : 0;
    });
    return Math.max(0, Math.max(0, ...prices) - this.start.unusedCover);
  }

  /** One amount per pod, the smallest first. */
  #amounts(pods: readonly PendingPods[], resource: number): number[] {
    return pods
      .flatMap((pod) => new Array<number>(pod.count).fill(this.amountOf(pod, resource)))
      .sort((a, b) => a - b);
  }

  /**
   * A knapsack over nodes: the fewest evictions that free enough of one resource for pods of this total weight. Any
   * weights give a bound.
   */
  #movesToGain(
    all: readonly PendingPods[],
    k: number,
    weightOf: (pod: PendingPods) => number,
    need: number,
    enough: number,
  ): number {
    const { room, free } = this.start;
    const pods = all.filter((pod) => weightOf(pod) > 0);
    const gainOf = mostWeight(pods.map((pod) => ({ size: this.amountOf(pod, k), weight: weightOf(pod) })));
    // The most weight after at most so many evictions.
    let gained = new Float64Array(enough);
    for (const node of this.#nodes.filter((each) => !room.unbilled[each])) {
      const costs = pods
        .slice(0, MOST_KINDS)
        .map(({ allowed, template }) =>
          allowed[node] ? leastEvictions(this.start, template, node) : Infinity,
        );
      const first = pods.length > MOST_KINDS ? 0 : Math.min(...costs);
      if (first >= enough) continue;
      const next = gained.slice();
      let [amount, last] = [free[node * room.resources + k], 0];
      const evicted = movableSizes(this.start, node, k);
      for (let count = 0; count <= Math.max(first, evicted.length) && count < enough; count++) {
        const gain = Math.min(need, gainOf(amount));
        amount += evicted[count] ?? 0;
        if (count < first || gain <= last) continue;
        last = gain;
        this.start.evaluations += enough >> 3;
        for (let moves = count; moves < enough; moves++)
          next[moves] = Math.max(next[moves], gained[moves - count] + gain);
      }
      gained = next;
    }
    const moves = gained.findIndex((weight) => weight >= need);
    return moves < 0 ? enough : moves;
  }
}

/** How much of these amounts per node no plan can use, because the limits of node groups do not allow all new nodes. */
function beyondCeilings({ ceilings = [], unlisted }: RoomProblem, amounts: readonly number[]): number {
  const perNode = amounts.map((amount, node) => amount / (1 + (unlisted?.[node] ?? 0)));
  const cuts = ceilings.map(({ weight, most }) => {
    const nodes = [...weight.keys()].filter((node) => weight[node] > 0);
    const rate = nodes.reduce((best, node) => Math.max(best, perNode[node] / weight[node]), 0);
    return { nodes, amount: sum(nodes.map((node) => amounts[node])) - Math.ceil(rate * most) };
  });
  // The limits of one group concern the same nodes, so only the tightest counts.
  const counted = new Set<number>();
  let total = 0;
  for (const { nodes, amount } of cuts.sort((a, b) => b.amount - a.amount)) {
    if (amount <= 0 || nodes.some((node) => counted.has(node))) continue;
    for (const node of nodes) counted.add(node);
    total += amount;
  }
  return total;
}

/** An upper bound on the weight of the items that fit into an amount, each any number of times. */
function mostWeight(items: readonly { size: number; weight: number }[]): (amount: number) => number {
  const step = items.map(({ size }) => size).reduce(gcd);
  const smallest = items.reduce((least, { size }) => Math.min(least, size), Infinity);
  const rate = items.reduce((most, { size, weight }) => Math.max(most, weight / size), 0);
  const table = [0];
  for (let steps = 1; steps <= EXACT_STEPS && items.length <= MOST_KINDS; steps++)
    table.push(
      Math.max(
        0,
        ...items.map(({ size, weight }) => (size <= steps * step ? weight + table[steps - size / step] : 0)),
      ),
    );
  return (amount) => (amount < smallest ? 0 : (table[Math.floor(amount / step)] ?? Math.ceil(rate * amount)));
}
