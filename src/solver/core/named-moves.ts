/** Carries a schedule between the problems of requests that differ in their new nodes and restarts. */
import type { Problem, Schedule } from '../../model/problem.ts';
import { rowsOf, toSchedule } from './schedule.ts';

/** A group is named by its workload and its position there, which all such requests share. */
export type NamedMove = readonly [
  workload: number,
  group: number,
  target: string,
  slot: number,
  count: number,
];

export function namedMoves(
  { groupWorkload, groupStart, nodeNames }: Problem,
  schedule: Schedule,
): NamedMove[] {
  return Array.from(rowsOf(schedule), ([group, target, slot, count]) => {
    const workload = groupWorkload[group];
    return [workload, group - groupStart[workload], nodeNames[target], slot, count];
  });
}

/** Undefined if the problem lacks a target, as it may for a large catalogue. */
export function scheduleIn(
  { nodeNames, groupStart }: Problem,
  moves: readonly NamedMove[],
): Schedule | undefined {
  const nodes = new Map(nodeNames.map((name, node) => [name, node]));
  const rows = moves.map(
    ([workload, group, target, slot, count]) =>
      [groupStart[workload] + group, nodes.get(target) ?? -1, slot, count] as const,
  );
  return rows.every(([, target]) => target >= 0) ? toSchedule(rows) : undefined;
}
