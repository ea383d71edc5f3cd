/** The latency limits of calls with a local route. */
import type { LocalLimit } from '../../model/problem/routing-form.ts';
import type { Problem } from '../../model/problem.ts';
import { memoized } from '../../model/values/memoized.ts';
import { type Counts, latenessOf } from '../core/routing.ts';
import { type PlaceRule, type PlaceRules, placesAfter } from './place-counts.ts';
import { startAfter } from './start.ts';

type Placed = (workload: number) => Counts;

export function routeRules(problem: Problem): PlaceRules[] {
  const { routing, location, latencyIn } = problem;
  if (!routing?.limits.length) return [];
  const start = startAfter(problem, []);
  const atStart = memoized((workload: number) => placesAfter(problem, start, workload, location));
  const rules = routing.limits.map((limit) => latencyRule(problem, limit, atStart));
  return [{ placeOf: location, rules, isOfEnd: latencyIn === 'end' }];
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
