/** The option `repair` in the objective: each violation that remains adds one surcharge to the price. */

import { type Problem, released, type Schedule } from '../../model/problem.ts';
import { missedPrice, unrepairedLimits } from './missed-limits.ts';
import { type Progress, progressAfter } from './progress.ts';

/** The surcharges after a schedule, in money units. */
export function unrepairedPrice(problem: Problem, schedule: Schedule): number {
  const ofLimits = missedPrice(problem, unrepairedLimits(problem, schedule));
  if (!problem.repair) return ofLimits;
  const progress = progressAfter(problem, schedule);
  return ofLimits + problem.surcharge * countViolations(problem, progress);
}

/** Whether the option has anything to fix. */
export function hasRepairs({ repair, limitRepair }: Problem): boolean {
  return repair !== undefined || limitRepair !== undefined;
}

/** A lower bound on the surcharges: the violations that remain even if every movable replica leaves. */
export function leastUnrepairedPrice(problem: Problem): number {
  if (!problem.repair) return 0;
  const { resources, groupMovable, groupCount, groupNode } = problem;
  const use = problem.use.slice();
  for (let group = 0; group < problem.groups; group++) {
    if (!groupMovable[group]) continue;
    for (let k = 0; k < resources; k++)
      use[groupNode[group] * resources + k] -= released(problem, group, k) * groupCount[group];
  }
  const left = groupCount.map((count, group) => (groupMovable[group] ? 0 : count));
  return problem.surcharge * countViolations(problem, { use, left });
}

/** Counts the misplaced replicas that have not moved, and the resources of nodes that are still overcommitted. */
function countViolations({ repair }: Problem, { use, left }: Pick<Progress, 'use' | 'left'>): number {
  let violations = 0;
  for (const [group, rule] of repair?.misplaced.entries() ?? []) if (rule) violations += left[group];
  for (const [cell, limit] of repair?.overfull ?? []) if (use[cell] > limit) violations += 1;
  return violations;
}
