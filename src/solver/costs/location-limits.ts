import type { Problem } from '../../model/problem.ts';
import { memoized } from '../../model/values/memoized.ts';
import { endLimits } from '../side-rules/end-limits.ts';
import { domainsOfLocations } from './least-communication.ts';

/** At most so many replicas of a workload end in these locations together, as in one zone, region or cloud. */
export interface LocationLimit {
  readonly locations: ReadonlySet<number>;
  readonly most: number;
}

/** The limits of each workload on the whole locations of a domain. They force some of its calls to leave that domain. */
export function locationLimits(problem: Problem): (workload: number) => LocationLimit[] {
  const limits = endLimits(problem);
  const spansOf = memoized((domainOf: Int32Array): Set<number>[] => {
    const domain = domainsOfLocations(problem, domainOf);
    const whole = [...domain.keys()].filter((location) => domain[location] >= 0);
    return Array.from(Map.groupBy(whole, (location) => domain[location]).values(), (some) => new Set(some));
  });
  return memoized((workload: number) =>
    limits[workload].flatMap(({ domainOf, most }) =>
      spansOf(domainOf).map((locations) => ({ locations, most })),
    ),
  );
}
