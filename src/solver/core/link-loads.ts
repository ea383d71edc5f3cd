/**
 * The traffic on network links, for the rules bandwidth and uplink-bandwidth. Loads are in thousandths of a bit per
 * second, and equal in both directions.
 */

import type { LocalRoute } from '../../model/network/routes.ts';
import type { Problem } from '../../model/problem.ts';
import { loadOfPair } from '../../model/snapshot/bandwidth.ts';
import { memoized } from '../../model/values/memoized.ts';
import { forEachShare } from './routing.ts';

interface LocalCall {
  readonly from: number;
  readonly to: number;
  readonly route: LocalRoute;
  /** The load between a caller and each of so many replicas that it reaches. */
  loadOf(reached: number): number;
}

/** The data that does not depend on the placement. */
interface Network {
  readonly nodes: number;
  /** The partners of a workload, and the load of one pair of replicas in each direction, [workload]. */
  readonly partners: readonly (readonly { readonly workload: number; readonly load: number }[])[];
  /** The calls with a local route, which are not among `partners`, [workload]. */
  readonly local: readonly (readonly LocalCall[])[];
  readonly zoneOf: Int32Array | undefined;
  /** The links between two nodes, keyed by `from * nodes + to` in both orders. */
  readonly between: ReadonlyMap<number, readonly number[]>;
  /** The uplink of each node that has one. */
  readonly uplinks: ReadonlyMap<number, number>;
  /** The limit of each link, or its load at the start if that is higher, [link]. */
  readonly allowed: Float64Array;
}

function networkOf({ nodes, workloads, links, loads, traffic, replicas, routing }: Problem): Network {
  const partners = Array.from({ length: workloads }, (): { workload: number; load: number }[] => []);
  const local = partners.map((): LocalCall[] => []);
  for (const [i, { from, to, stress, route }] of traffic.entries()) {
    if (route) {
      const loadOf = memoized((reached: number) =>
        Number(loadOfPair(BigInt(stress), BigInt(replicas[from] * reached))),
      );
      for (const workload of [from, to]) local[workload].push({ from, to, route, loadOf });
      continue;
    }
    partners[from].push({ workload: to, load: loads[i] });
    partners[to].push({ workload: from, load: loads[i] });
  }
  const between = new Map<number, number[]>();
  const uplinks = new Map<number, number>();
  for (const [link, { from, to }] of links.entries()) {
    if (to < 0) uplinks.set(from, link);
    else
      for (const key of [from * nodes + to, to * nodes + from])
        between.set(key, [...(between.get(key) ?? []), link]);
  }
  const allowed = new Float64Array(links.length).fill(Number.POSITIVE_INFINITY);
  return { nodes, partners, local, zoneOf: routing?.zoneOfNode, between, uplinks, allowed };
}

/** Maintains the loads as copies are added and removed. */
export class LinkLoads {
  readonly #network: Network;
  /** Copies by node, [workload]. */
  readonly #copies: readonly Map<number, number>[];
  /** [link] */
  readonly loads: Float64Array;

  /** The number of links over their limit. */
  overloaded: number;

  private constructor(
    network: Network,
    copies: readonly Map<number, number>[],
    loads: Float64Array,
    overloaded: number,
  ) {
    this.#network = network;
    this.#copies = copies;
    this.loads = loads;
    this.overloaded = overloaded;
  }

  /** The loads before any move. */
  static of(problem: Problem): LinkLoads {
    const copies = Array.from({ length: problem.workloads }, () => new Map<number, number>());
    const start = new LinkLoads(networkOf(problem), copies, new Float64Array(problem.links.length), 0);
    for (let group = 0; group < problem.groups; group++)
      start.add(problem.groupWorkload[group], problem.groupNode[group], problem.groupCount[group]);
    for (const [link, { room }] of problem.links.entries())
      start.allowed[link] = Math.max(room, start.loads[link]);
    return start;
  }

  clone(): LinkLoads {
    return new LinkLoads(
      this.#network,
      this.#copies.map((counts) => new Map(counts)),
      this.loads.slice(),
      this.overloaded,
    );
  }

  get allowed(): Float64Array {
    return this.#network.allowed;
  }

  isTalking(workload: number): boolean {
    return this.#network.partners[workload].length + this.#network.local[workload].length > 0;
  }

  /** Adds copies to a node. A negative count removes them. */
  add(workload: number, node: number, count: number): void {
    for (const { workload: partner, load } of this.#network.partners[workload])
      for (const [other, copies] of this.#copies[partner])
        this.#addBetween(node, other, load * copies * count);
    this.#addLocal(workload, -1);
    const own = this.#copies[workload];
    const sum = (own.get(node) ?? 0) + count;
    if (sum === 0) own.delete(node);
    else own.set(node, sum);
    this.#addLocal(workload, 1);
  }

  /** One copy can change all shares of a call with a local route, so the call is taken off its links and put on anew. */
  #addLocal(workload: number, sign: 1 | -1): void {
    for (const { from, to, route, loadOf } of this.#network.local[workload])
      for (const [node, callers] of this.#copies[from])
        forEachShare(route, node, this.#copies[to], this.#network.zoneOf, (other, callees, reached) =>
          this.#addBetween(node, other, sign * callers * callees * loadOf(reached)),
        );
  }

  #addBetween(node: number, other: number, amount: number): void {
    const { nodes, between, uplinks } = this.#network;
    if (other === node) return;
    for (const link of between.get(node * nodes + other) ?? []) this.#addLoad(link, amount);
    this.#addLoad(uplinks.get(node), amount);
    this.#addLoad(uplinks.get(other), amount);
  }

  #addLoad(link: number | undefined, amount: number): void {
    if (link === undefined) return;
    const allowed = this.allowed[link];
    const before = this.loads[link];
    this.loads[link] += amount;
    this.overloaded += Number(this.loads[link] > allowed) - Number(before > allowed);
  }
}
