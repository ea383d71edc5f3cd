import type { Problem } from '../model/problem.ts';

/** Replicas of a workload, and the locations where each of them may end. */
interface Reach {
  count: number;
  readonly places: readonly number[];
}

/** Pairs of locations that are looked at for a pair of workloads; beyond, the least is taken to be nothing. */
const MOST_LOOKS = 100_000;

/**
 * No schedule makes communication cost less, in money units: every pair of replicas where it costs least, each being where it is or
 * where it may arrive. Replicas that can be in one place cost what it costs within it, so this says most of those that can't move, and
 * of those whose spread is kept: some pairs are on two nodes then.
 */
export function leastCommunication(problem: Problem): number {
  const { communication, traffic } = problem;
  if (!communication) return 0;
  const reachOf = reaches(problem);
  const apart = pairsApart(problem);
  // Traffic charges do not follow the round trip.
  const nearest = problem.tariff ? undefined : nearestNodes(problem);
  let sum = 0;
  for (const [call, { from, to }] of traffic.entries()) {
    let least = 0;
    for (const callers of reachOf(from)) {
      for (const callees of reachOf(to)) {
        const price = (g: number, h: number) => communication.price(call, g, h);
        least += leastOf(callers.places, callees.places, price) * callers.count * callees.count;
      }
    }
    if (nearest) least = Math.max(least, apart(from, to) * communication.price(call, ...nearest));
    sum += least;
  }
  return sum;
}

/**
 * Pairs of replicas of two workloads, with R and S of them, that are on different nodes whatever happens. Where no node has all
 * of the first, its S others each miss one; where none has all of either, at most (R − 1)(S − 1) + 1 pairs are together.
 */
function pairsApart({ domainRules, replicas }: Problem): (one: number, other: number) => number {
  const spread = new Set(
    domainRules.flatMap(({ rule, counted }) => (rule === 'keep-spread' ? [...counted] : [])),
  );
  return (one, other) => {
    if (spread.has(one) && spread.has(other)) return replicas[one] + replicas[other] - 2;
    if (spread.has(one)) return replicas[other];
    return spread.has(other) ? replicas[one] : 0;
  };
}

/** Pairs of locations that are looked at for the nearest two nodes; with more, nothing is said. */
const MOST_PAIRS = 4_000_000;

/** The locations of two nodes that no others are nearer to each other than. Whatever the call is, less time costs no more. */
function nearestNodes(problem: Problem): [g: number, h: number] | undefined {
  const { locations, location, roundTrip, longestRoundTrip } = problem;
  if (locations ** 2 > MOST_PAIRS) return undefined;
  const nodes = new Int32Array(locations);
  for (const g of location) nodes[g] += 1;
  let least = Number.POSITIVE_INFINITY;
  let nearest: [number, number] | undefined;
  for (let g = 0; g < locations; g++) {
    for (let h = 0; h < locations; h++) {
      if (g === h && nodes[g] < 2) continue;
      const known = roundTrip(g, h);
      const time = known < 0 ? longestRoundTrip : known;
      if (time < least) [least, nearest] = [time, [g, h]];
    }
  }
  return nearest;
}

function leastOf(
  from: readonly number[],
  to: readonly number[],
  price: (g: number, h: number) => number,
): number {
  let least = Number.POSITIVE_INFINITY;
  let looks = 0;
  for (const g of from) {
    looks += to.length;
    if (looks > MOST_LOOKS && looks > to.length) return 0;
    for (const h of to) least = Math.min(least, price(g, h));
    if (least === 0) return 0;
  }
  return least;
}

/** By workload; groups that may end in the same places count together. */
function reaches(problem: Problem): (workload: number) => readonly Reach[] {
  const { groupStart, groupNode, groupCount, groupMovable, arrivalClass, location } = problem;
  const open = new Map<number, ReadonlySet<number>>();
  const openTo = (index: number) => {
    const places = open.get(index) ?? placesOf(problem, index);
    open.set(index, places);
    return places;
  };
  const known = new Map<number, Reach[]>();
  const reachOf = (workload: number): Reach[] => {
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
  };
  return (workload) => {
    const all = known.get(workload) ?? reachOf(workload);
    known.set(workload, all);
    return all;
  };
}

function placesOf({ arrivable, nodes, location }: Problem, index: number): ReadonlySet<number> {
  const places = new Set<number>();
  for (let node = 0; node < nodes; node++) if (arrivable[index * nodes + node]) places.add(location[node]);
  return places;
}
