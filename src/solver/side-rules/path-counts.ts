import type { Problem } from '../../model/problem.ts';
import { pathHolds, pathRules } from '../core/path-latency.ts';
import { PlaceCounts, type PlaceRule } from './place-counts.ts';
import type { Start } from './start.ts';

/** Incremental check of the rule path-latency. */
export class PathCounts extends PlaceCounts {
  constructor(problem: Problem, start: Start) {
    const rules = pathRules(problem).map(
      (rule): PlaceRule => ({
        workloads: rule.workloads,
        holds: (after, before) => {
          const stepsBy = (placed: typeof after): number[][] =>
            rule.workloads.map((workload) => [...placed(workload).keys()]);
          return pathHolds(
            problem,
            rule,
            stepsBy(after),
            problem.latencyIn === 'copies' ? stepsBy(before) : undefined,
          );
        },
      }),
    );
    super(problem, start, { placeOf: problem.location, rules, isOfEnd: problem.latencyIn === 'end' });
  }
}
