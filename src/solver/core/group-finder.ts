import type { Move } from '../../model/plan.ts';
import type { Problem } from '../../model/problem.ts';

export type GroupMove = readonly [group: number, target: number];
/** Whether a move is to stay as it is. */
export type IsFixed = (...move: GroupMove) => boolean;

/** Translates a named move. Undefined if its target is gone, or its workload has no movable replica on the source. */
export function groupFinder(
  problem: Problem,
): (move: Pick<Move, 'workload' | 'from' | 'to'>) => GroupMove | undefined {
  const { groupStart, groupNode, groupMovable } = problem;
  const [nodes, workloads] = [problem.nodeNames, problem.workloadNames].map(
    (names) => new Map(names.map((name, index) => [name, index])),
  );
  return ({ workload, from, to }) => {
    const [w, source, target] = [workloads.get(workload), nodes.get(from), nodes.get(to)];
    if (w === undefined || target === undefined) return undefined;
    for (let group = groupStart[w]; group < groupStart[w + 1]; group++)
      if (groupNode[group] === source && groupMovable[group]) return [group, target];
    return undefined;
  };
}
