/** The goals that a plan does not meet: nodes to drain, violations to repair, and moves to a target placement. */

import { missingFrom } from '../../model/check/missing.ts';
import type { ResolvedOptions } from '../../model/options.ts';
import type { Plan, Unreached } from '../../model/plan.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { type Misplacing, misplacedReplicas } from '../../model/scheduling/misplaced.ts';
import { byName } from '../../model/snapshot/placement.ts';
import { counted } from '../../model/values/counted.ts';
import type { Violation } from '../../model/violation.ts';
import type { Missing } from '../core/strategy.ts';
import { progressAfter } from '../costs/progress.ts';
import type { Allocatable } from './allocatable.ts';
import { overfull } from './inherited.ts';

/**
 * The nodes to drain that still host replicas in the end.
 * @param slots the number of slots in the plan
 */
export function undrained(problem: Problem, schedule: Schedule, slots: number): Violation[] {
  const { drained, nodeNames } = problem;
  const progress = progressAfter(problem, schedule);
  return nodeNames.flatMap((subject, n): Violation[] => {
    const left = progress.hosted[n];
    if (!drained[n] || left === 0) return [];
    const message = `${subject} is not fully drained: it still hosts ${counted(left, 'replicas')} after the plan`;
    return [{ rule: 'drain', slot: slots, subject, excess: String(left), message }];
  });
}

/**
 * The violations that `repair` leaves: misplaced replicas, then overcommitted nodes.
 * @param slots the number of slots in the plan
 */
export function unrepaired(
  problem: Problem,
  allocatable: Allocatable,
  schedule: Schedule,
  slots: number,
): Violation[] {
  const { repair, groupWorkload, groupNode, workloadNames, nodeNames } = problem;
  if (!repair) return [];
  const progress = progressAfter(problem, schedule);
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

/** The moves to a target placement that the plan lacks; undefined without a target. The checker adds the reasons later. */
export function unreached(
  { workloadNames, nodeNames }: Problem,
  { target }: ResolvedOptions,
  placement: Plan['placement'],
  missing: readonly Missing[] | undefined,
): Unreached[] | undefined {
  const left = target
    ? missingFrom(target, placement)
    : missing?.map(({ workload, from, to, count }) => ({
        workload: workloadNames[workload],
        from: nodeNames[from],
        to: nodeNames[to],
        replicas: count,
      }));
  return left?.map((move) => ({ ...move, message: '' }));
}
