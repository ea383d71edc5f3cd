import type { HintChange } from '../../model/bill/hint-charges.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { rowsOf } from '../core/schedule.ts';
import { placesAfter } from '../side-rules/place-counts.ts';
import { startAfter } from '../side-rules/start.ts';
import { progressAfter } from './progress.ts';

/** What a schedule does to the topology hints of calls with a price. @param empty the nodes that stay without a replica */
export function hintChangesAfter(
  problem: Problem,
  schedule: Schedule,
  empty: readonly number[],
): HintChange[] {
  const changes = problem.routing?.hints?.changes;
  if (!changes) return [];
  const { nodeNames, workloadNames, kept } = problem;
  const { hosted } = progressAfter(problem, schedule);
  for (const node of empty) hosted[node] += 1;
  const end = startAfter(problem, rowsOf(schedule));
  const ownPlaces = Int32Array.from(nodeNames.keys());
  const indices = new Map(workloadNames.map((name, workload) => [name, workload]));
  return changes({
    nodes: nodeNames.filter((_, node) => hosted[node] > 0 || kept[node] === 1),
    replicasOf(name) {
      const workload = indices.get(name);
      const counts = workload === undefined ? [] : placesAfter(problem, end, workload, ownPlaces);
      return Array.from(counts, ([node, count]) => [nodeNames[node], count] as const);
    },
  });
}
