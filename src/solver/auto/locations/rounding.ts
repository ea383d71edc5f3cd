/** Starts a location search from the solution of the linear program with traffic. */
import type { Problem } from '../../../model/problem.ts';
import type { Rng } from '../../core/rng.ts';
import { sum } from '../../core/sum.ts';
import type { Task } from '../../core/task.ts';
import { componentsOf } from '../../selection/components.ts';
import type { Assignment } from './assignment.ts';
import { GroupMoves } from './group-moves.ts';

/** That solution. It may split whole applications among regions, which costs no traffic there. */
export interface RegionShares {
  /** [location] */
  readonly regionOf: readonly number[];
  /** The replicas that end in a region, [workload * regions + region]. */
  readonly shares: Float64Array;
  /** The nodes of each column, then moves and slots. */
  readonly counts: number[];
}

/** Roundings that are compared for each application. More would make all starts alike. */
const ROUNDINGS = 4;

/** Sends each workload to one region, as far as the rules allow. */
export function* sendToRegions(assignment: Assignment, solution: RegionShares, random: Rng): Task<void> {
  const { replicas, problem, cells } = assignment;
  const { regionOf } = solution;
  const chosen = roundedRegions(problem, replicas.weight, solution, random);
  const moves = new GroupMoves(assignment, random);
  const locationsOf = Map.groupBy(new Set(cells.location), (location) => regionOf[location]);
  for (const [replica, workload] of replicas.workload.entries()) {
    const locations = locationsOf.get(chosen[workload]) ?? [];
    for (
      let i = 0;
      i < locations.length && regionOf[assignment.locationOf(replica)] !== chosen[workload];
      i++
    ) {
      if (moves.send(replica, locations[(workload + i) % locations.length])) assignment.commit();
      else assignment.rollBack(0);
    }
  }
  yield solution.shares.length + assignment.steps / 10;
}

/**
 * Draws a region for each workload in proportion to its shares. The workloads that calls connect use the same random
 * numbers, so those with similar shares stay together. Of a few such draws, the one counts that keeps the load of the
 * regions closest to the solution's.
 * @param weight mean replicas in one unit, [resource]
 */
function roundedRegions(
  problem: Problem,
  weight: Float64Array,
  { shares }: RegionShares,
  random: Rng,
): Int32Array {
  const { workloads, resources, replicas, demand } = problem;
  const regions = Array.from({ length: shares.length / workloads }, (_, region) => region);
  const chosen = new Int32Array(workloads);
  /** The load that rounding has added, [region * resources + resource]. */
  let surplus = new Float64Array(regions.length * resources);
  for (const application of applicationsOf(problem).sort((a, b) => b.length - a.length)) {
    const roundings = Array.from({ length: ROUNDINGS }, () => {
      const draws = regions.map(() => random.exponential() + Number.EPSILON);
      const after = surplus.slice();
      const targets = application.map((w) => {
        const odds = regions.map((region) => shares[w * regions.length + region] / draws[region]);
        const target = odds.indexOf(Math.max(...odds));
        for (const region of regions) {
          const added = (region === target ? replicas[w] : 0) - shares[w * regions.length + region];
          for (let k = 0; k < resources; k++)
            after[region * resources + k] += added * demand[w * resources + k] * weight[k];
        }
        return target;
      });
      return { targets, after, error: sum([...after].map((load) => load * load)) };
    });
    const { targets, after } = roundings.reduce((best, one) => (one.error < best.error ? one : best));
    for (const [i, w] of application.entries()) chosen[w] = targets[i];
    surplus = after;
  }
  return chosen;
}

/** The sets of workloads that calls connect. */
function applicationsOf({ workloads, traffic, callFrom, callTo }: Problem): number[][] {
  const componentOf = componentsOf(workloads, [
    ...traffic.map(({ from, to }) => [from, to] as const),
    ...Array.from(callFrom, (from, call) => [from, callTo[call]] as const),
  ]);
  return [...Map.groupBy(componentOf.keys(), (w) => componentOf[w]).values()];
}
