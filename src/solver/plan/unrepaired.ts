import type { Problem, Schedule } from '../../model/problem.ts';
import { byName } from '../../model/replicas/placement.ts';
import { type Misplacing, misplacedReplicas } from '../../model/scheduling/misplaced.ts';
import type { Violation } from '../../model/violation.ts';
import { carryOut, initialProgress } from '../progress.ts';
import { rowsOf } from '../schedule.ts';
import type { Allocatable } from './allocatable.ts';
import { overfull } from './inherited.ts';

/** What was to be repaired and is left: replicas by workload and node, then nodes by resource. @param slots of the plan */
export function unrepaired(
  problem: Problem,
  allocatable: Allocatable,
  schedule: Schedule,
  slots: number,
): Violation[] {
  const { repair, groupWorkload, groupNode, workloadNames, nodeNames } = problem;
  if (!repair) return [];
  const progress = initialProgress(problem);
  carryOut(problem, progress, rowsOf(schedule));
  const counts = new Map<string, { rule: Misplacing; workload: string; node: string; count: number }>();
  for (const [group, rule] of repair.misplaced.entries()) {
    if (!rule || progress.left[group] === 0) continue;
    const [workload, node] = [workloadNames[groupWorkload[group]], nodeNames[groupNode[group]]];
    const key = `${workload} ${node} ${rule}`;
    const count = (counts.get(key)?.count ?? 0) + progress.left[group];
    counts.set(key, { rule, workload, node, count });
  }
  return [
    ...[...counts]
      .sort(([a], [b]) => byName(a, b))
      .map(([, { rule, ...left }]) => misplacedReplicas(rule, { ...left, slot: slots })),
    ...overfull(problem, allocatable, { use: progress.use, slot: slots, verb: 'ends' }),
  ];
}
