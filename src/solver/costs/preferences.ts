/**
 * The cost of missed scheduling preferences. Node preferences depend on one replica and its node, and
 * `pod-preferences.ts` counts those between replicas.
 */
import type { Problem, Schedule } from '../../model/problem.ts';
import { rowsOf } from '../core/schedule.ts';
import { PodPreferenceCounts } from './pod-preferences.ts';

/** The cost of all missed preferences after a schedule, in money units per hour. */
export function preferencesAfter(problem: Problem, schedule: Schedule): number {
  if (!problem.preferences) return 0;
  const { places, pods } = problem.preferences;
  const nodeCost = costOfPlaces(problem, places, schedule);
  if (pods.length === 0) return nodeCost;
  const counts = new PodPreferenceCounts(problem, pods);
  for (const [group, target, , count] of rowsOf(schedule)) counts.change(group, target, count);
  return nodeCost + counts.total;
}

/**
 * The sum of a cost per replica and final node.
 * @param costs [arrival class * nodes + node]
 */
export function costOfPlaces(problem: Problem, costs: Float64Array, schedule: Schedule): number {
  const { nodes, groups, groupNode, groupCount, arrivalClass } = problem;
  let sum = 0;
  for (let group = 0; group < groups; group++)
    sum += groupCount[group] * costs[arrivalClass[group] * nodes + groupNode[group]];
  for (const [group, target, , count] of rowsOf(schedule)) {
    const at = arrivalClass[group] * nodes;
    sum += count * (costs[at + target] - costs[at + groupNode[group]]);
  }
  return sum;
}

/** A lower bound on that cost: each replica on its cheapest allowed node, ignoring preferences between replicas. */
export function leastPreferences(problem: Problem): number {
  if (!problem.preferences) return 0;
  const { nodes, groups, groupNode, groupCount, groupMovable, arrivalClass, arrivable } = problem;
  const { places } = problem.preferences;
  const least = new Float64Array(arrivable.length / nodes).fill(Number.POSITIVE_INFINITY);
  for (let at = 0; at < arrivable.length; at++) {
    const index = Math.floor(at / nodes);
    if (arrivable[at]) least[index] = Math.min(least[index], places[at]);
  }
  let sum = 0;
  for (let group = 0; group < groups; group++) {
    const index = arrivalClass[group];
    const staying = places[index * nodes + groupNode[group]];
    sum += groupCount[group] * (groupMovable[group] ? Math.min(staying, least[index]) : staying);
  }
  return sum;
}
