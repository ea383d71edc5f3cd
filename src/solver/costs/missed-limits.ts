/** The latency limits that are missed at the start, and which of them a placement still misses. */
import type { MissedLimit } from '../../model/problem/objective-terms.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { placedBy, shift } from '../bill/communication.ts';
import { pathExcess } from '../core/path-latency.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import { statedLimits } from './calls.ts';

/** The limits of calls and paths that are missed at the start. The rules keep all others met. */
export function missedLimits(problem: Problem): MissedLimit[] {
  const limits = [
    ...statedLimits(problem).map(
      ({ from, to, excess, limit, hops }): MissedLimit => ({
        workloads: [from, to],
        limit,
        hops,
        isMissed: (placed) => excess(placed) > 0,
      }),
    ),
    ...problem.paths.map(
      (path): MissedLimit => ({
        ...path,
        isMissed: (placed) =>
          pathExcess(
            problem,
            path,
            path.workloads.map((w) => [...placed[w].keys()]),
          ) > 0,
      }),
    ),
  ];
  const start = limits.length > 0 ? placedBy(problem, EMPTY_SCHEDULE) : [];
  return limits.filter(({ isMissed }) => isMissed(start));
}

/** Keeps the set of missed limits up to date as replicas change location. */
export class MissedLimits {
  readonly missed: Set<MissedLimit>;
  /** [workload] */
  readonly limitsOf: readonly MissedLimit[][];
  /** Replicas by location. Kept up to date only for the workloads that have a limit here. */
  readonly placed: readonly Map<number, number>[];
  /** Limits tested so far, which measure work. */
  tested = 0;

  constructor(problem: Problem, limits: readonly MissedLimit[], schedule: Schedule = EMPTY_SCHEDULE) {
    this.placed = limits.length > 0 ? placedBy(problem, schedule) : [];
    this.missed = new Set(limits.filter(({ isMissed }) => isMissed(this.placed)));
    this.limitsOf = problem.workloadNames.map(() => []);
    for (const limit of limits) for (const w of new Set(limit.workloads)) this.limitsOf[w].push(limit);
  }

  /** Moves replicas of a workload between two locations. A negative count moves them back. */
  shift(workload: number, from: number, to: number, count = 1): void {
    const limits = this.limitsOf[workload];
    if (limits.length === 0 || from === to) return;
    shift(this.placed[workload], from, -count);
    shift(this.placed[workload], to, count);
    this.tested += limits.length;
    for (const limit of limits)
      if (limit.isMissed(this.placed)) this.missed.add(limit);
      else this.missed.delete(limit);
  }
}

/** The limits that the option `repair` has yet to meet. Undefined if it has none to meet. */
export function unrepairedLimits(problem: Problem, schedule?: Schedule): MissedLimits | undefined {
  return problem.limitRepair && new MissedLimits(problem, problem.limitRepair.limits, schedule);
}

/** Their penalty, in money units. */
export function missedPrice({ limitRepair }: Problem, limits: MissedLimits | undefined): number {
  return limitRepair && limits ? limitRepair.price * limits.missed.size : 0;
}
