/** The final placement of a plan, and the nodes that it opens or never uses. */

import { formatMoney, money } from '../../model/decimal.ts';
import { openedIn } from '../../model/options/openable.ts';
import type { Plan } from '../../model/plan.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import type { OpenablePool } from '../../model/snapshot/node-groups.ts';
import { type Snapshot, workloadKey } from '../../model/snapshot.ts';
import { rowsOf } from '../core/schedule.ts';
import { moneyText } from '../costs/money.ts';
import { initialProgress, progressAfter } from '../costs/progress.ts';

/**
 * The replicas per node of every workload, by name. Workloads without replicas are included.
 * @param snapshot canonical, so that its workloads are sorted
 */
export function finalPlacement(problem: Problem, snapshot: Snapshot, schedule: Schedule): Plan['placement'] {
  const { groups, groupCount, groupNode, groupWorkload, nodeNames, workloadNames } = problem;
  const counts = new Map(workloadNames.map((workload) => [workload, new Map<number, number>()]));
  const add = (group: number, node: number, count: number) => {
    const nodes = counts.get(workloadNames[groupWorkload[group]]);
    nodes?.set(node, (nodes.get(node) ?? 0) + count);
  };
  for (let group = 0; group < groups; group++) add(group, groupNode[group], groupCount[group]);
  for (const [group, target, , count] of rowsOf(schedule)) {
    add(group, groupNode[group], -count);
    add(group, target, count);
  }
  return snapshot.workloads.map(workloadKey).map((workload) => {
    const nodes = [...(counts.get(workload) ?? [])]
      .filter(([, count]) => count > 0)
      .sort(([a], [b]) => a - b);
    return { workload, nodes: Object.fromEntries(nodes.map(([node, count]) => [nodeNames[node], count])) };
  });
}

/** The new nodes that are in use in the end, sorted by name. */
export function openedNodes(
  problem: Problem,
  openable: readonly OpenablePool[],
  schedule: Schedule,
  held: readonly number[] = [],
): NonNullable<Plan['opened']> {
  const progress = progressAfter(problem, schedule);
  const poolOf = openedIn(openable);
  return [...problem.nodeNames.keys()]
    .filter((n) => (progress.hosted[n] > 0 || held.includes(n)) && poolOf(problem.nodeNames[n]))
    .map((n) => ({ node: problem.nodeNames[n], pricePerHour: moneyText(problem, problem.bill[n]) }));
}

/** Billed nodes that are empty throughout the plan and not kept. @param snapshot canonical */
export function returnableNodes(
  problem: Problem,
  snapshot: Snapshot,
  slots: Plan['slots'] = [],
): Plan['returnable'] {
  const { hosted } = initialProgress(problem);
  const filled = new Set(slots.flatMap(({ moves }) => moves.map(({ to }) => to)));
  return snapshot.nodes.flatMap(({ name, pricePerHour, billedWhenEmpty }, n) => {
    if (hosted[n] > 0 || billedWhenEmpty === false || problem.kept[n] || filled.has(name)) return [];
    return [
      { node: name, ...(pricePerHour !== undefined && { pricePerHour: formatMoney(money(pricePerHour)) }) },
    ];
  });
}
