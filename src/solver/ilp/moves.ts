/**
 * The decision variables of the integer program: x[group, target, slot] is the number of replicas of a group that move
 * to a node in a slot. Pairs of group and target that no plan can use get no column.
 */
import { mayArrive, type Problem, released, type Schedule } from '../../model/problem.ts';
import { rowsOf, type ScheduleRow, toSchedule } from '../core/schedule.ts';
import type { Program } from './program.ts';
import type { Sum } from './sum.ts';

/** A pair of a group and a target node. It has one column per slot. */
export interface Route {
  readonly group: number;
  readonly target: number;
  /** The column of slot 1; those of later slots follow. */
  readonly first: number;
}

/** All routes of a model. */
export interface Moves {
  readonly slots: number;
  /** Sorted by group, then target. */
  readonly routes: readonly Route[];
  /** Routes of each group, [group]. */
  readonly leaving: readonly (readonly Route[])[];
  /** Routes to each node, [node]. */
  readonly arriving: readonly (readonly Route[])[];
}

/**
 * Adds the columns of all possible moves.
 * @param among restricts the routes to those that one of these schedules uses
 */
export function addMoves(
  problem: Problem,
  program: Program,
  slots: number,
  among?: readonly Schedule[],
): Moves {
  const leaving = Array.from({ length: problem.groups }, (): Route[] => []);
  const arriving = Array.from({ length: problem.nodes }, (): Route[] => []);
  const targets = targetsOf(problem);
  const taken = among && new Set(among.flatMap((schedule) => Array.from(rowsOf(schedule), routeKey)));
  for (let group = 0; group < problem.groups; group++) {
    program.effort(problem.nodes);
    for (const { target, most } of targets(group)) {
      if (taken && !taken.has(routeKey([group, target]))) continue;
      const route = { group, target, first: program.column(most) };
      for (let slot = 2; slot <= slots; slot++) program.column(most);
      leaving[group].push(route);
      arriving[target].push(route);
    }
  }
  return { slots, routes: leaving.flat(), leaving, arriving };
}

function routeKey([group, target]: readonly number[]): string {
  return `${group} ${target}`;
}

/** Adds factor · (replicas that take one of the routes in the slots `from` to `to`, inclusive) to a sum. */
export function addTaken(sum: Sum, routes: readonly Route[], from: number, to: number, factor: number): Sum {
  for (const { first } of routes) for (let slot = from; slot <= to; slot++) sum.add(first + slot - 1, factor);
  return sum;
}

/** The schedule of a solution. Values are rounded to integers, and empty slots are removed. */
export function scheduleOf({ routes, slots }: Moves, point: Float64Array): Schedule {
  const rows: ScheduleRow[] = [];
  for (const { group, target, first } of routes) {
    for (let slot = 1; slot <= slots; slot++)
      rows.push([group, target, slot, Math.round(point[first + slot - 1])]);
  }
  return toSchedule(rows);
}

/** The values of the move columns for a schedule; null if one of its moves has no column. */
export function pointOf({ leaving, slots }: Moves, columns: number, schedule: Schedule): Float64Array | null {
  const point = new Float64Array(columns);
  for (const [group, target, slot, count] of rowsOf(schedule)) {
    const route = leaving[group].find((one) => one.target === target);
    if (!route || slot > slots) return null;
    point[route.first + slot - 1] += count;
  }
  return point;
}

export interface Target {
  readonly target: number;
  /** The most replicas of the group that fit there. */
  readonly most: number;
}

/**
 * Returns the possible targets of each group. This enforces the rules `movable`, `node-not-ready` and `moved` and
 * those of `mayArrive`, and leaves out nodes where a replica does not fit beside the pinned ones. The rule `surge`
 * needs no row, because a move always has the mode of its workload.
 */
export function targetsOf(problem: Problem): (group: number) => Target[] {
  const capacity = problem.capacity.slice();
  for (let group = 0; group < problem.groups; group++) {
    if (problem.groupMovable[group]) continue;
    for (let k = 0; k < problem.resources; k++) {
      capacity[problem.groupNode[group] * problem.resources + k] -=
        released(problem, group, k) * problem.groupCount[group];
    }
  }
  return (group) => {
    const workload = problem.groupWorkload[group];
    const targets: Target[] = [];
    if (!problem.groupMovable[group]) return targets;
    for (let target = 0; target < problem.nodes; target++) {
      if (target === problem.groupNode[group] || !mayArrive(problem, group, target)) continue;
      const most = Math.min(
        problem.groupCount[group],
        copiesThatFit(requestOf(problem, workload), target, capacity),
      );
      if (most > 0) targets.push({ target, most });
    }
    return targets;
  };
}

/** The number of replicas with this request that fit into a node's capacity; Infinity if they request nothing. */
export function copiesThatFit(request: ArrayLike<number>, node: number, capacity: Float64Array): number {
  let copies = Number.POSITIVE_INFINITY;
  for (let k = 0; k < request.length; k++) {
    if (request[k] > 0)
      copies = Math.min(copies, Math.floor(capacity[node * request.length + k] / request[k]));
  }
  return Math.max(copies, 0);
}

/** The requests of a new copy of a workload, [resource]. */
export function requestOf({ demand, resources }: Problem, workload: number): Float64Array {
  return demand.subarray(workload * resources, (workload + 1) * resources);
}
