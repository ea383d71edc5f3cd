import type { Communication } from '../../model/problem/objective-terms.ts';
import type { Problem } from '../../model/problem.ts';
import { memoized } from '../../model/values/memoized.ts';
import { type EndLimit, endLimits } from '../side-rules/end-limits.ts';

/** Replicas of a workload, and the locations where each of them may end. */
interface Reach {
  count: number;
  readonly places: readonly number[];
}

/** Pairs of locations evaluated for all calls together. A call that needs more than its share is bounded by 0. */
const MOST_PAIRS = 20_000_000;
/** Stands for the domain of a location whose nodes are in several. */
const MIXED = -2;

/** The pipeline asks after every stage. Problems that differ in their rules may share one `Communication`. */
const known = new WeakMap<Communication, { readonly inputs: readonly object[]; readonly least: number }>();

/**
 * A lower bound on the communication cost of any schedule, in money units. Each call is bounded by itself: every pair of
 * replicas is priced at its cheapest pair of locations, and the pairs that spread rules separate at the cheapest pair
 * that lies in two domains.
 */
export function leastCommunication(problem: Problem): number {
  const { communication } = problem;
  if (!communication) return 0;
  const inputs = [problem.domainRules, problem.arrivable, problem.arrivalClass, problem.groupMovable];
  const cached = known.get(communication);
  if (cached?.inputs.every((input, i) => input === inputs[i])) return cached.least;
  const least = sumOverCalls(problem, communication);
  known.set(communication, { inputs, least });
  return least;
}

function sumOverCalls(problem: Problem, communication: Communication): number {
  const { traffic, replicas } = problem;
  const reachOf = reaches(problem);
  const limits = endLimits(problem);
  const domainsOf = memoized((domainOf: Int32Array) => domainsOfLocations(problem, domainOf));
  const mostPairs = MOST_PAIRS / traffic.length;
  let sum = 0;
  for (const [call, { from, to }] of traffic.entries()) {
    const price = (g: number, h: number): number => communication.price(call, g, h);
    const cheapest = (priceOf: typeof price): number[] =>
      reachOf(from).flatMap((one) =>
        reachOf(to).map((other) => leastOf(one.places, other.places, priceOf, mostPairs)),
      );
    const prices = cheapest(price);
    const pairs = reachOf(from).flatMap((one) => reachOf(to).map((other) => one.count * other.count));
    let least = prices.reduce((total, each, i) => total + each * pairs[i], 0);
    const lowest = prices.reduce((a, b) => Math.min(a, b));
    for (const domainOf of new Set([...limits[from], ...limits[to]].map((limit) => limit.domainOf))) {
      const domain = domainsOf(domainOf);
      const apart = cheapest((g, h) =>
        shareDomain(domain, g, h) ? Number.POSITIVE_INFINITY : price(g, h),
      ).reduce((a, b) => Math.min(a, b));
      const together = pairsTogether(problem, limits, [from, to], domainOf);
      const separated = replicas[from] * replicas[to] - together;
      if (separated > 0) least = Math.max(least, together * lowest + separated * Math.max(lowest, apart));
    }
    sum += least;
  }
  return sum;
}

/** The replicas of a workload per domain when they gather as far as the limits allow, the fullest domain first. */
function fullest(replicas: number, limits: readonly EndLimit[], domainOf: Int32Array): number[] {
  const most = Math.min(
    replicas,
    ...limits.map((limit) => (limit.domainOf === domainOf ? limit.most : replicas)),
  );
  return Array.from({ length: Math.ceil(replicas / most) }, (_, i) => Math.min(most, replicas - i * most));
}

/** The most pairs of a replica of each workload that can end in one domain. */
export function pairsTogether(
  { replicas }: Problem,
  limits: readonly (readonly EndLimit[])[],
  workloads: readonly [number, number],
  domainOf: Int32Array,
): number {
  const [one, other] = workloads.map((w) => fullest(replicas[w], limits[w], domainOf));
  return one.reduce((sum, count, i) => sum + count * (other[i] ?? 0), 0);
}

/** Whether all nodes of two locations are in one domain. @param domain from `domainsOfLocations` */
export function shareDomain(domain: Int32Array, g: number, h: number): boolean {
  return domain[g] === domain[h] && domain[g] !== MIXED;
}

export function domainsOfLocations({ location, locations }: Problem, domainOf: Int32Array): Int32Array {
  const domain = new Int32Array(locations);
  for (const [node, g] of location.entries()) domain[g] = domainOf[node];
  for (const [node, g] of location.entries()) if (domain[g] !== domainOf[node]) domain[g] = MIXED;
  return domain;
}

function leastOf(
  from: readonly number[],
  to: readonly number[],
  price: (g: number, h: number) => number,
  mostPairs: number,
): number {
  if (from.length > 1 && from.length * to.length > mostPairs) return 0;
  let least = Number.POSITIVE_INFINITY;
  for (const g of from) {
    for (const h of to) least = Math.min(least, price(g, h));
    if (least === 0) return 0;
  }
  return least;
}

/** By workload; groups that may end in the same places count together. */
function reaches(problem: Problem): (workload: number) => readonly Reach[] {
  const { groupStart, groupNode, groupCount, groupMovable, arrivalClass, location } = problem;
  const openTo = memoized((index: number) => placesOf(problem, index));
  return memoized((workload: number): Reach[] => {
    const found = new Map<string, Reach>();
    for (let group = groupStart[workload]; group < groupStart[workload + 1]; group++) {
      const start = location[groupNode[group]];
      const places = groupMovable[group] ? openTo(arrivalClass[group]) : new Set<number>();
      const key = `${groupMovable[group] ? arrivalClass[group] : ''} ${places.has(start) ? '' : start}`;
      const reach = found.get(key) ?? { count: 0, places: [...new Set([start, ...places])] };
      reach.count += groupCount[group];
      found.set(key, reach);
    }
    return [...found.values()];
  });
}

function placesOf({ arrivable, nodes, location }: Problem, index: number): ReadonlySet<number> {
  const places = new Set<number>();
  for (let node = 0; node < nodes; node++) if (arrivable[index * nodes + node]) places.add(location[node]);
  return places;
}
