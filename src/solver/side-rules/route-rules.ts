/** The rules of calls with a local route: their latency limits, and replica-load. */
import { MOST_LOAD } from '../../model/network/routing.ts';
import type { LoadLimit, LocalLimit, LocalRouting } from '../../model/problem/routing-form.ts';
import type { Problem } from '../../model/problem.ts';
import { memoized } from '../../model/values/memoized.ts';
import { busiestShare, type Counts, latenessOf } from '../routing.ts';
import { type PlaceRule, type PlaceRules, placesAfter } from './place-counts.ts';
import { startAfter } from './start.ts';

/** Covers rounding, and is well within the checker's tolerance. */
const TOLERANCE = 1e-11;

type Placed = (workload: number) => Counts;

/** The rules by the kind of place that they look at. */
export function routeRules(problem: Problem): PlaceRules[] {
  const { routing, location, latencyIn } = problem;
  if (!routing) return [];
  const start = startAfter(problem, []);
  const over = <Limit>(
    placeOf: Int32Array,
    limits: readonly Limit[],
    ruleOf: (limit: Limit, atStart: Placed) => PlaceRule,
  ): PlaceRules => {
    const atStart = memoized((workload: number) => placesAfter(problem, start, workload, placeOf));
    return { placeOf, rules: limits.map((limit) => ruleOf(limit, atStart)) };
  };
  const { byZone = [], byNode = [] } = Object.groupBy(routing.loads, ({ route }) =>
    route === 'same-zone' ? 'byZone' : 'byNode',
  );
  return [
    {
      ...over(location, routing.limits, (limit, at) => latencyRule(problem, limit, at)),
      isOfEnd: latencyIn === 'end',
    },
    over(routing.zoneOfNode, byZone, (limit, at) => loadRule(problem, limit, at)),
    over(Int32Array.from(location.keys()), byNode, (limit, at) =>
      loadRule(problem, limit, at, routing.zoneOfNode),
    ),
  ].filter(({ rules }) => rules.length > 0);
}

function latencyRule(problem: Problem, call: LocalLimit, atStart: Placed): PlaceRule {
  const { from, to, limit } = call;
  const allowed = latenessOf(problem, call, atStart(from), atStart(to));
  const keeps = (callers: Placed, callees: Placed): boolean => {
    const { worst, late } = latenessOf(problem, call, callers(from), callees(to));
    return worst <= Math.max(limit, allowed.worst) && late <= allowed.late;
  };
  return {
    workloads: [from, to],
    holds: (after, before) =>
      keeps(after, after) &&
      (problem.latencyIn !== 'copies' || (keeps(before, after) && keeps(after, before))),
  };
}

function loadRule(
  { replicas }: Problem,
  limit: LoadLimit,
  atStart: Placed,
  zoneOf?: LocalRouting['zoneOfNode'],
): PlaceRule {
  const { callee, route } = limit;
  const callers = limit.callers.map(({ workload }) => workload);
  const allowed =
    Math.max(MOST_LOAD / replicas[callee], busiestShare(limit, atStart, zoneOf)) +
    TOLERANCE / replicas[callee];
  const isReachable = (placed: Placed): boolean => {
    const served = placed(callee);
    return callers.every((caller) =>
      placed(caller)
        .entries()
        .every(
          ([node, count]) =>
            served.has(node) || (!atStart(callee).has(node) && count <= (atStart(caller).get(node) ?? 0)),
        ),
    );
  };
  return {
    workloads: [callee, ...callers],
    holds: (after) =>
      (route !== 'node-local' || isReachable(after)) && busiestShare(limit, after, zoneOf) <= allowed,
  };
}
