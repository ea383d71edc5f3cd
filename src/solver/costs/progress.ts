import { type Problem, released, type Schedule } from '../../model/problem.ts';
import { NodeBill } from '../bill/node-bill.ts';
import { rowsOf, type ScheduleRow } from '../core/schedule.ts';

/** The placement after the slots decided so far. */
export interface Progress {
  /** In the problem's units, [node * resources + resource]. */
  use: Float64Array;
  /** Replicas of each group that have not moved yet, [group]. */
  left: Int32Array;
  /** Replicas on each node, [node]. */
  hosted: Int32Array;
  moves: number;
}

/** The groups that start on each node, sorted, [node]. */
export function groupsByNode({ nodes, groupNode }: Problem): number[][] {
  const groups = Array.from({ length: nodes }, (): number[] => []);
  for (const [group, node] of groupNode.entries()) groups[node].push(group);
  return groups;
}

export function initialProgress(problem: Problem): Progress {
  const hosted = new Int32Array(problem.nodes);
  for (let g = 0; g < problem.groups; g++) hosted[problem.groupNode[g]] += problem.groupCount[g];
  return { use: problem.use.slice(), left: problem.groupCount.slice(), hosted, moves: 0 };
}

export function progressAfter(problem: Problem, schedule: Schedule): Progress {
  const progress = initialProgress(problem);
  applyRows(problem, progress, rowsOf(schedule));
  return progress;
}

/** Applies the moves of all rows, whatever their slots. */
export function applyRows(problem: Problem, progress: Progress, rows: Iterable<ScheduleRow>): void {
  const { resources, demand, groupWorkload, groupNode } = problem;
  for (const [group, target, , count] of rows) {
    const source = groupNode[group];
    for (let k = 0; k < resources; k++) {
      progress.use[source * resources + k] -= released(problem, group, k) * count;
      progress.use[target * resources + k] += demand[groupWorkload[group] * resources + k] * count;
    }
    progress.left[group] -= count;
    progress.hosted[source] -= count;
    progress.hosted[target] += count;
    progress.moves += count;
  }
}

/** The bill of the nodes in use, in money units per hour. */
export function priceOf(problem: Problem, hosted: Int32Array): number {
  return new NodeBill(problem, hosted).total;
}
