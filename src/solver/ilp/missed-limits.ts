/** The penalty of `repair` for the latency limits that the final placement still misses. */
import type { MissedLimit } from '../../model/problem/objective-terms.ts';
import type { Draft } from './draft.ts';
import { within } from './latency.ts';
import { lateChains } from './path-latency.ts';
import { Population } from './population.ts';
import { Sum } from './sum.ts';

/** One binary column per limit, which every breach of it forces to 1. @returns the penalty, in money units */
export function missedLimitsPrice(draft: Draft): Sum {
  const { problem, program } = draft;
  const penalty = new Sum();
  if (!problem.limitRepair) return penalty;
  const population = new Population(draft, false);
  for (const limit of problem.limitRepair.limits) {
    const breaches = (limit.hops.join() === 'nearest' ? lateCallers : lateChains)(draft, population, limit);
    if (breaches.length === 0) continue;
    const column = program.column(1);
    for (const breach of breaches) program.indicate(breach, 1, column);
    penalty.add(column, problem.limitRepair.price);
  }
  return penalty;
}

/** Sums that are 1 where a caller has no callee within the limit. A local route demands more, so this relaxes it. */
function lateCallers(
  { problem, moves }: Draft,
  population: Population,
  { workloads, limit }: MissedLimit,
): Sum[] {
  const [caller, callee] = workloads.map((workload) => population.classes(workload, false)[0]);
  return population
    .alike(caller, callee, (from, to) => within(problem, from, to, limit))
    .map(({ from, to }) =>
      new Sum()
        .addSum(population.hasOne(caller, from, moves.slots), 1)
        .addSum(population.alive(callee, to, moves.slots), -1),
    );
}
