/** What the calls cost between regions, and which regions their latency limits allow. g and h are locations. */
import type { Communication } from '../../model/problem/objective-terms.ts';
import type { Problem } from '../../model/problem.ts';
import { memoized } from '../../model/values/memoized.ts';
import { domainsOfLocations, pairsTogether, shareDomain } from '../costs/least-communication.ts';
import { endLimits } from '../side-rules/end-limits.ts';
import { LatencyLimits } from '../state/latency-limits.ts';
import { withHopsAsCalls } from './reachable.ts';

/** A caller and a callee with traffic or a latency limit between them. Prices are for one pair of their replicas. */
export interface CallLink {
  readonly from: number;
  readonly to: number;
  /** The lowest price, or infinity if a limit forbids the regions, [caller's region * regions + callee's region]. */
  readonly prices: Float64Array;
  /** Set where a spread separates some pairs. Within a region, all but `together` pairs pay at least `apart`. */
  readonly spread?: { readonly together: number; readonly apart: Float64Array } | undefined;
}

/** Locations within so many microseconds are taken for zones of one region. */
const ZONE_DELAY = 1500;

/**
 * Merges the zones of each region, and then the nearest regions until at most `most` remain. Any such partition gives
 * a valid bound.
 * @returns the region of each location, numbered from 0
 */
export function regionsOf({ locations, delay, tariff }: Problem, most: number): number[] {
  const all = Array.from({ length: locations }, (_, g) => g);
  const pairs = all.flatMap((g) =>
    all.slice(0, g).map((h) => {
      const longer = Math.max(delay(g, h), delay(h, g));
      return { g, h, distance: longer < 0 ? Number.MAX_VALUE : longer, price: Number(tariff?.(g, h) ?? 0) };
    }),
  );
  let leader = all;
  let count = locations;
  for (const { g, h, distance } of pairs.sort((a, b) => a.distance - b.distance || a.price - b.price)) {
    if (distance > ZONE_DELAY && count <= most) break;
    const kept = leader[h];
    const merged = leader[g];
    if (kept === merged) continue;
    leader = leader.map((one) => (one === merged ? kept : one));
    count -= 1;
  }
  const leaders = [...new Set(leader)];
  return leader.map((one) => leaders.indexOf(one));
}

/**
 * Calls with reach `nearest` or a local route have no traffic price per pair, and their limits are left out. Both only
 * relax the problem.
 */
export function callLinksOf(
  given: Problem,
  { price }: Communication,
  regionOf: readonly number[],
): CallLink[] {
  const problem = withHopsAsCalls(given);
  const { locations, workloads, traffic, callFrom, callTo, callNearest, replicas } = problem;
  const regions = Math.max(...regionOf) + 1;
  const latency = new LatencyLimits(problem);
  const spreads = endLimits(problem);
  const domainsOf = memoized((domainOf: Int32Array) => domainsOfLocations(problem, domainOf));
  const priced = Map.groupBy(traffic.keys(), (call) => traffic[call].from * workloads + traffic[call].to);
  const limited = Map.groupBy(
    callFrom.keys().filter((call) => !callNearest[call]),
    (call) => callFrom[call] * workloads + callTo[call],
  );
  const byLocation = new Float64Array(locations ** 2);
  const cheapest = (counts: (g: number, h: number) => boolean): Float64Array => {
    const prices = new Float64Array(regions ** 2).fill(Infinity);
    for (let g = 0; g < locations; g++)
      for (let h = 0; h < locations; h++) {
        const at = regionOf[g] * regions + regionOf[h];
        if (counts(g, h)) prices[at] = Math.min(prices[at], byLocation[g * locations + h]);
      }
    return prices;
  };
  return Array.from(new Set([...priced.keys(), ...limited.keys()]), (key): CallLink => {
    const from = Math.floor(key / workloads);
    const to = key % workloads;
    const tests = (limited.get(key) ?? []).map((call) => latency.mayEnd(call));
    const calls = priced.get(key) ?? [];
    for (let g = 0; g < locations; g++)
      for (let h = 0; h < locations; h++)
        byLocation[g * locations + h] = tests.every((allows) => allows(g, h))
          ? calls.reduce((sum, call) => sum + price(call, g, h), 0)
          : Infinity;
    const prices = cheapest(() => true);
    // Of several topologies, the one that separates most pairs at some cost counts.
    const [spread] = Array.from(
      new Set([...spreads[from], ...spreads[to]].map(({ domainOf }) => domainOf)),
      (domainOf) => {
        const domain = domainsOf(domainOf);
        const separate = cheapest((g, h) => !shareDomain(domain, g, h));
        return {
          together: pairsTogether(problem, spreads, [from, to], domainOf),
          apart: Float64Array.from({ length: regions }, (_, r) => separate[r * regions + r]),
        };
      },
    )
      .filter(({ together }) => together < replicas[from] * replicas[to])
      .filter(({ apart }) => apart.some((each, r) => each > prices[r * regions + r]))
      .sort((a, b) => a.together - b.together);
    return { from, to, prices, spread };
  });
}
