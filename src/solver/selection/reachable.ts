import { mayArrive, type Problem } from '../../model/problem.ts';
import { excessAtStart, isAllReached } from '../core/path-latency.ts';
import { LatencyLimits } from '../state/latency-limits.ts';
import { tiedGroupsOf } from './tied-groups.ts';

/** Sets of locations are bits of one word. */
const MOST_LOCATIONS = 31;
/** Tests of a pair of locations, after which propagation stops. Stopping early only weakens the result. */
const MOST_TESTS = 5_000_000;

/**
 * The problem with the arrivals removed that latency limits forbid in every plan. A service cannot leave the reach of a
 * partner that is pinned, or restricted to some locations, or of a group that is too large to cross in one slot. Only
 * calls with reach `all` and paths are used.
 */
export function withReachableLocations(problem: Problem): Problem {
  const found = reachOf(problem);
  if (!found) return problem;
  const { admitted, reach } = found;
  const { nodes, location } = problem;
  const rows = [problem.arrivable];
  const classes = new Map<string, number>();
  const arrivalClass = problem.arrivalClass.map((own, group) => {
    if (reach[group] === admitted[group]) return own;
    const key = `${own} ${reach[group]}`;
    if (!classes.has(key)) {
      classes.set(key, problem.arrivable.length / nodes + classes.size);
      const row = problem.arrivable.subarray(own * nodes, (own + 1) * nodes);
      rows.push(row.map((isOpen, node) => isOpen & (reach[group] >> location[node])));
    }
    return classes.get(key) as number;
  });
  if (classes.size === 0) return problem;
  return { ...problem, arrivalClass, arrivable: Uint8Array.from(rows.flatMap((row) => [...row])) };
}

/** The locations in which each group can end, as bits: by its own rules, and under the latency limits too. */
export function reachOf(given: Problem): Record<'admitted' | 'reach', Int32Array> | undefined {
  if (given.callFrom.length + given.paths.length === 0 || given.locations > MOST_LOCATIONS) return undefined;
  const problem = withHopsAsCalls(given);
  const admitted = admittedLocations(problem);
  const reach = admitted.slice();
  if (problem.latencyIn !== 'end') holdLargeGroups(problem, reach);
  propagate(problem, new LatencyLimits(problem), reach);
  return { admitted, reach };
}

/** In a path that meets its limit, a hop between all pairs of replicas may take no longer than that limit. */
export function withHopsAsCalls(problem: Problem): Problem {
  const hops = problem.paths
    .filter((path) => excessAtStart(problem, path) === 0)
    .flatMap(({ workloads, hops: routes, limit }) =>
      routes.flatMap((route, i) =>
        route === 'all' && isAllReached({ hops: routes }, i)
          ? { from: workloads[i], to: workloads[i + 1], limit }
          : [],
      ),
    );
  if (hops.length === 0) return problem;
  return {
    ...problem,
    callFrom: Int32Array.from([...problem.callFrom, ...hops.map(({ from }) => from)]),
    callTo: Int32Array.from([...problem.callTo, ...hops.map(({ to }) => to)]),
    callLimit: Float64Array.from([...problem.callLimit, ...hops.map(({ limit }) => limit)]),
    callNearest: Uint8Array.from([...problem.callNearest, ...hops.map(() => 0)]),
  };
}

/** The locations where a replica of each group starts or may arrive. */
function admittedLocations(problem: Problem): Int32Array {
  const { location, groupNode, groupMovable } = problem;
  const ofClass = new Map<number, number>();
  return problem.arrivalClass.map((own, group) => {
    const open =
      ofClass.get(own) ??
      location.reduce((all, g, node) => (mayArrive(problem, group, node) ? all | (1 << g) : all), 0);
    ofClass.set(own, open);
    return (groupMovable[group] ? open : 0) | (1 << location[groupNode[group]]);
  });
}

/**
 * When one replica of a tied group leaves its region, all must leave in that slot. If the budgets forbid that, none
 * ever does.
 */
function holdLargeGroups(problem: Problem, reach: Int32Array): void {
  const { groupStart, groupNode, location } = problem;
  const fitsOneSlot = slotTest(problem);
  if (fitsOneSlot(new Set([...problem.callFrom, ...problem.callTo])) && problem.latencyIn !== 'copies')
    return;
  for (const { regionOf, groups } of tiedGroupsOf(problem))
    for (const members of groups.filter((group) => !fitsOneSlot(new Set(group)))) {
      const home = regionOf[location[groupNode[groupStart[members[0]]]]];
      const within = regionOf.reduce((bits, region, g) => (region === home ? bits | (1 << g) : bits), 0);
      for (const w of members)
        for (let group = groupStart[w]; group < groupStart[w + 1]; group++) reach[group] &= within;
    }
}

/** Tests whether all replicas of some workloads may change location in one slot. */
function slotTest(problem: Problem): (workloads: ReadonlySet<number>) => boolean {
  const { budgets, groupStart, groupNode, replicas } = problem;
  const budgetsOf = Map.groupBy(
    budgets.flatMap((budget) => [...budget.weight].map(([w, weight]) => ({ w, weight, budget }))),
    ({ w }) => w,
  );
  return (workloads) => {
    // Under `copies`, the old copies in the first location would be too far from the new ones.
    if (problem.latencyIn === 'copies' && ![...workloads].some((w) => problem.recreate[w])) return false;
    const sources = new Set<number>();
    const spent = new Map<object, number>();
    for (const w of workloads) {
      for (let group = groupStart[w]; group < groupStart[w + 1]; group++) sources.add(groupNode[group]);
      for (const { weight, budget } of budgetsOf.get(w) ?? []) {
        const total = (spent.get(budget) ?? 0) + weight * replicas[w];
        if (total > budget.most) return false;
        spent.set(budget, total);
      }
    }
    return sources.size <= problem.sourcesPerSlot;
  };
}

/** Arc consistency on the final placement: a location stays only if every partner has one that is close enough. */
function propagate(problem: Problem, limits: LatencyLimits, reach: Int32Array): void {
  const { callFrom, callTo, callNearest, groupStart, groupNode, groupWorkload, location, locations } =
    problem;
  const everywhere = 2 ** locations - 1;
  const queue = new Set([...reach.keys()].filter((group) => reach[group] !== everywhere));
  let tests = 0;
  const supported = (call: number, group: number, other: number): number => {
    const [start, otherStart] = [location[groupNode[group]], location[groupNode[other]]];
    const isCaller = callFrom[call] === groupWorkload[group];
    let found = 0;
    for (let g = 0; g < locations; g++)
      for (let h = 0; h < locations && (reach[other] & ~found) >> h; h++) {
        if (!((reach[group] >> g) & 1) || !(((reach[other] & ~found) >> h) & 1)) continue;
        tests += 1;
        if (
          isCaller
            ? limits.allows(call, start, otherStart, g, h)
            : limits.allows(call, otherStart, start, h, g)
        )
          found |= 1 << h;
      }
    return found;
  };
  for (const group of queue) {
    queue.delete(group);
    for (const call of limits.callsOf(groupWorkload[group])) {
      if (callNearest[call]) continue;
      const partner = callFrom[call] === groupWorkload[group] ? callTo[call] : callFrom[call];
      for (let other = groupStart[partner]; other < groupStart[partner + 1]; other++) {
        const found = supported(call, group, other);
        if (found !== reach[other]) queue.add(other);
        reach[other] = found;
        if (tests > MOST_TESTS) return;
      }
    }
  }
}
