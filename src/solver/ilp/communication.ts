import type { Communication, RoutedCalls } from '../../model/problem/objective-terms.ts';
import type { Problem } from '../../model/problem.ts';
import { DomainCounts } from './domain-counts.ts';
import type { Draft } from './draft.ts';
import { Sum } from './sum.ts';

/** Replicas of a workload that end in one location. */
interface Place {
  readonly place: number;
  readonly count: Sum;
  readonly most: number;
}

/** Two workloads that call each other, one way or both, and what a pair of their replicas costs in money units. */
interface Talk {
  readonly one: number;
  readonly other: number;
  price(g: number, h: number): number;
}

type Places = (workload: number) => readonly Place[];

/** What calls cost in the end, in money units. The weighted objective has one level, and all cost per pair in `delay`. */
export interface CallCosts {
  readonly delay: Sum;
  readonly traffic: Sum;
}

export function communication(draft: Draft): CallCosts {
  const { objective, communication: all } = draft.problem;
  const places = placesOf(draft);
  const [delay, billed] = objective === 'weighted' ? [all] : [all?.delay, all?.billed];
  const costs = { delay: pairCosts(draft, places, delay), traffic: pairCosts(draft, places, billed) };
  if (all?.routed) costs.traffic.addSum(routedCosts(draft, places, all.routed), 1);
  return costs;
}

/** The callers in g pay for h where h has a callee and no nearer location has one. */
function routedCosts(
  { problem, program }: Draft,
  places: Places,
  { calls, price, isNearer }: RoutedCalls,
): Sum {
  const total = new Sum();
  for (const [call, { from, to }] of problem.traffic.entries()) {
    if (!calls[call]) continue;
    const callees = places(to).map(({ place, count, most }) => {
      const isPresent = hasAtLeast(1, count, most, program);
      program.atMost(new Sum().addSum(isPresent, 1).addSum(count, -1), 0);
      return { place, isPresent };
    });
    for (const { place: g, count, most } of places(from)) {
      const unserved = new Sum().addSum(count, 1).addConstant(-most);
      for (const { place, isPresent } of callees.toSorted((a, b) =>
        isNearer(g, a.place, b.place) ? -1 : 1,
      )) {
        if (price(call, g, place) > 0) {
          const served = program.column(most);
          program.atLeast(served, new Sum().addSum(unserved, 1).addSum(isPresent, most));
          total.add(served, price(call, g, place));
        }
        unserved.addSum(isPresent, -most);
      }
    }
  }
  return total;
}

/**
 * A cost per pair of replicas, in money units. The cost of a pair of replicas depends on where both are, so it is
 * quadratic in the counts n(g) of one workload and m(h) of the other. With columns z(g, i) = [n(g) ≥ i], it is linear in
 *
 *   w(g, i, h) = z(g, i) · m(h):  Σ_h w = M z(g, i),  w ≤ m(h),  Σ_{g,i} w = N m(h)
 *
 * where N and M are all replicas of the two. In whole points these rows leave w no choice; in fractions they are the first level
 * of the reformulation-linearization technique (Adams and Sherali). Who can't leave makes it linear without them.
 */
function pairCosts(draft: Draft, places: Places, costsOfPairs: Communication | undefined): Sum {
  const { problem } = draft;
  const total = new Sum();
  if (!costsOfPairs) return total;
  const alone = new Map<number, Map<number, number>>();
  for (const talk of talksOf(problem, costsOfPairs)) {
    const [ones, others] = [places(talk.one), places(talk.other)];
    if (ones.every(isSettled)) charge(alone, talk.other, others, ones, (h, g) => talk.price(g, h));
    else if (others.every(isSettled)) charge(alone, talk.one, ones, others, talk.price);
    else total.addSum(together(draft, talk, ones, others), 1);
  }
  for (const [workload, costs] of alone)
    total.addSum(costAlone(draft, places(workload), problem.replicas[workload], costs), 1);
  return total;
}

const isSettled = ({ count }: Place) => count.terms.size === 0;

/** Where the replicas of a workload can end. */
function placesOf(draft: Draft): Places {
  const { problem, program, moves } = draft;
  const known = new Map<number, Place[]>();
  const find = (workload: number) => {
    const { locations, location, replicas } = problem;
    program.effort(locations);
    const counts = new DomainCounts(draft, {
      domains: locations,
      domainOf: location,
      counted: [workload],
      subjects: [],
    });
    return Array.from({ length: locations }, (_, place): Place => {
      const count = counts.after(place, moves.slots);
      return { place, count, most: Math.min(replicas[workload], program.most(count)) };
    }).filter(({ most }) => most > 0);
  };
  return (workload) => {
    const places = known.get(workload) ?? find(workload);
    known.set(workload, places);
    return places;
  };
}

function talksOf({ traffic }: Problem, { price }: Communication): Talk[] {
  const callOf = new Map(traffic.map(({ from, to }, call) => [`${from} ${to}`, call]));
  return traffic.flatMap(({ from, to }, call): Talk[] => {
    const back = callOf.get(`${to} ${from}`);
    if (back === undefined) return [{ one: from, other: to, price: (g, h) => price(call, g, h) }];
    if (to < from) return [];
    return [{ one: from, other: to, price: (g, h) => price(call, g, h) + price(back, h, g) }];
  });
}

/** Adds what replicas of a workload cost in each place beside others that stay where they are. */
function charge(
  alone: Map<number, Map<number, number>>,
  workload: number,
  places: readonly Place[],
  settled: readonly Place[],
  price: (place: number, other: number) => number,
): void {
  const costs = alone.get(workload) ?? new Map<number, number>();
  alone.set(workload, costs);
  for (const { place } of places) {
    const cost = settled.reduce((sum, other) => sum + price(place, other.place) * other.count.constant, 0);
    costs.set(place, (costs.get(place) ?? 0) + cost);
  }
}

/** A column counts the replicas in each place that costs more than the cheapest. */
function costAlone(
  { program }: Draft,
  places: readonly Place[],
  replicas: number,
  costs: ReadonlyMap<number, number>,
): Sum {
  const least = Math.min(...costs.values());
  const total = new Sum().addConstant(least * replicas);
  for (const { place, count, most } of places) {
    const more = (costs.get(place) ?? 0) - least;
    if (more === 0) continue;
    if (count.terms.size === 0) {
      total.addConstant(more * count.constant);
      continue;
    }
    const here = program.column(most);
    program.atLeast(here, count);
    total.add(here, more);
  }
  return total;
}

function together(
  draft: Draft,
  { one, other, price }: Talk,
  ones: readonly Place[],
  others: readonly Place[],
): Sum {
  const { replicas } = draft.problem;
  const size = (places: readonly Place[]) => places.reduce((sum, { most }) => sum + most, 0);
  // Either may be the one that is counted one by one.
  if (size(ones) * others.length <= size(others) * ones.length)
    return products(draft, [ones, replicas[one]], [others, replicas[other]], price);
  return products(draft, [others, replicas[other]], [ones, replicas[one]], (h, g) => price(g, h));
}

function products(
  { program }: Draft,
  [ones, all]: [readonly Place[], number],
  [others, rest]: [readonly Place[], number],
  price: (g: number, h: number) => number,
): Sum {
  const total = new Sum();
  const shares = others.map(({ count }) => new Sum().addSum(count, -all));
  for (const { place, count, most } of ones) {
    for (let i = 1; i <= most; i++) {
      const hasSome = all === 1 ? count : hasAtLeast(i, count, most, program);
      const lacking = new Sum().addSum(hasSome, rest);
      for (const [at, { place: there, count: some, most: limit }] of others.entries()) {
        const both = program.product(limit, hasSome, some);
        total.add(both, price(place, there));
        lacking.add(both, -1);
        shares[at].add(both, 1);
        if (all > 1) program.atMost(new Sum().add(both, 1).addSum(some, -1), 0);
      }
      program.atMost(lacking, 0);
    }
  }
  for (const share of shares) program.atMost(share, 0);
  return total;
}

function hasAtLeast(i: number, count: Sum, most: number, program: Draft['program']): Sum {
  if (count.terms.size === 0) return new Sum().addConstant(count.constant >= i ? 1 : 0);
  const column = program.column(1);
  program.indicate(new Sum().addConstant(1 - i).addSum(count, 1), most - i + 1, column);
  return new Sum().add(column, 1);
}
