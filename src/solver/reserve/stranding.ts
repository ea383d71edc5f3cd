import type { PlanClaim } from '../../model/plan.ts';
import type { Problem } from '../../model/problem.ts';
import { groupFinder } from '../core/group-finder.ts';
import type { ScheduleRow } from '../core/schedule.ts';
import { startOf, strandingOf } from './acceptance.ts';
import { hasReserve } from './scenarios.ts';
import { Simulation } from './simulation.ts';

const ORDERS = Array.from({ length: 30 }, (_, seed) => seed);

/** The share of node losses that leave a pod Pending when pods are scheduled in random orders. 0 without a reserve. */
export function strandingShares(problem: Problem, plan: PlanClaim): { before: number; after: number } {
  if (!hasReserve(problem)) return { before: 0, after: 0 };
  const find = groupFinder(problem);
  const rows = plan.slots
    .flatMap(({ moves }) => moves.map(find))
    .flatMap((found): ScheduleRow[] => (found ? [[...found, 1, 1]] : []));
  const spare = (plan.reserve?.nodes ?? []).map(({ node }) => problem.nodeNames.indexOf(node));
  const [before, after] = [startOf(problem), new Simulation(problem, rows, spare)].map(
    (simulation) => strandingOf(simulation, ORDERS).share,
  );
  return { before, after };
}
