/** Replays a schedule slot by slot, to give each slot of the plan its named moves, costs and peak use. */
import type { Move, PeakUse, Plan } from '../../model/plan.ts';
import { type Problem, released, SCHEDULE_ROW, type Schedule } from '../../model/problem.ts';
import { formatUnits } from '../../model/quantity.ts';
import { byName } from '../../model/snapshot/placement.ts';
import { rowsOf } from '../core/schedule.ts';
import { billOf, moneyText } from '../costs/money.ts';
import { applyRows, initialProgress, type Progress, priceOf } from '../costs/progress.ts';
import type { Allocatable } from './allocatable.ts';

/** The slots in the plan's format, and the cost before, after and at its peak, in money units per hour. */
export interface Replay {
  slots: Plan['slots'];
  before: number;
  after: number;
  peak: number;
}

export function replay(
  problem: Problem,
  allocatable: Allocatable,
  schedule: Schedule,
  mode: Move['mode'] | undefined,
): Replay {
  const emptiedIn = lastEmptied(problem, schedule);
  const takeNames = replicaNames(problem);
  const progress = initialProgress(problem);
  const before = billOf(problem, priceOf(problem, progress.hosted));
  const result: Replay = { slots: [], before, after: before, peak: before };
  for (const [index, rows] of bySlot(schedule).entries()) {
    const during = useDuring(problem, progress, rows);
    const peak = billOf(problem, priceOf(problem, during.hosted));
    applyRows(problem, progress, rowsOf(rows));
    result.after = billOf(problem, priceOf(problem, progress.hosted));
    result.peak = Math.max(result.peak, peak);
    const moves = movesOf(problem, rows, takeNames, mode);
    result.slots.push({
      moves,
      emptied: problem.nodeNames.filter((_, n) => emptiedIn[n] === index + 1),
      cost: moneyText(problem, result.after),
      peakCost: moneyText(problem, peak),
      downtime: moves.filter((move) => move.mode === 'recreate').length,
      peakUse: peakUse(problem, allocatable, during.use),
    });
  }
  return result;
}

/** The rows of each slot, from slot 1. */
export function bySlot(schedule: Schedule): Schedule[] {
  const slots: Schedule[] = [];
  for (let start = 0, row = 0; row < schedule.length; row += SCHEDULE_ROW) {
    const next = row + SCHEDULE_ROW;
    if (next < schedule.length && schedule[next + 2] === schedule[row + 2]) continue;
    slots.push(schedule.subarray(start, next));
    start = next;
  }
  return slots;
}

/** The use during a slot. Old copies hold their transient resources until it ends, and keep their node in use. */
function useDuring(problem: Problem, before: Progress, rows: Schedule): Pick<Progress, 'use' | 'hosted'> {
  const { resources, demand, transient, groupNode, groupWorkload } = problem;
  const use = before.use.slice();
  const hosted = before.hosted.slice();
  for (const [group, target, , count] of rowsOf(rows)) {
    hosted[target] += count;
    for (let k = 0; k < resources; k++) {
      use[target * resources + k] += demand[groupWorkload[group] * resources + k] * count;
      if (!transient[k]) use[groupNode[group] * resources + k] -= released(problem, group, k) * count;
    }
  }
  return { use, hosted };
}

/** The slot after which a node stays empty; 0 if it is in use in the end or never was, [node]. */
function lastEmptied(problem: Problem, schedule: Schedule): Int32Array {
  const emptied = new Int32Array(problem.nodes);
  const progress = initialProgress(problem);
  for (const [index, rows] of bySlot(schedule).entries()) {
    applyRows(problem, progress, rowsOf(rows));
    for (const [group, target] of rowsOf(rows)) {
      const source = problem.groupNode[group];
      if (progress.hosted[source] === 0) emptied[source] = index + 1;
      emptied[target] = 0;
    }
  }
  return emptied;
}

type TakeNames = (group: number, count: number) => string[];

/** Hands out the replicas of each group in order, each one once. */
function replicaNames(problem: Problem): TakeNames {
  const taken = new Int32Array(problem.groups);
  return (group, count) => {
    const first = taken[group];
    taken[group] += count;
    return Array.from({ length: count }, (_, i) => problem.replicaName(group, first + i));
  };
}

function movesOf(
  problem: Problem,
  rows: Schedule,
  takeNames: TakeNames,
  everyMode: Move['mode'] | undefined,
): Move[] {
  const moves: Move[] = [];
  for (const [group, target, , count] of rowsOf(rows)) {
    const workload = problem.workloadNames[problem.groupWorkload[group]];
    const from = problem.nodeNames[problem.groupNode[group]];
    const to = problem.nodeNames[target];
    const mode = everyMode ?? (problem.recreate[problem.groupWorkload[group]] ? 'recreate' : 'surge');
    for (const replica of takeNames(group, count)) moves.push({ workload, replica, from, to, mode });
  }
  return moves.sort((a, b) => byName(a.workload, b.workload) || byName(a.replica, b.replica));
}

/**
 * For each resource, the node with the highest use / allocatable; the first among equals.
 * @param use during a slot, in the problem's units, [node * resources + resource]
 */
export function peakUse(problem: Problem, allocatable: Allocatable, use: Float64Array): PeakUse[] {
  return problem.resourceNames.slice(0, problem.requested).flatMap((resource, k) => {
    let fullest: { node: string; used: bigint; limit: bigint } | undefined;
    for (let n = 0; n < problem.nodes; n++) {
      if (fullest && use[n * problem.resources + k] === 0) continue;
      const limit = allocatable(n, k);
      if (limit === undefined) continue;
      const used = BigInt(use[n * problem.resources + k]) * problem.resourceUnit[k];
      if (!fullest || isFuller(used, limit, fullest)) fullest = { node: problem.nodeNames[n], used, limit };
    }
    if (!fullest) return [];
    const { node, used, limit } = fullest;
    return [{ resource, node, used: formatUnits(resource, used), allocatable: formatUnits(resource, limit) }];
  });
}

/** Compares used / limit by cross-multiplication. 0 / 0 counts as 0, and any other use of a limit of 0 as the highest. */
function isFuller(used: bigint, limit: bigint, than: { used: bigint; limit: bigint }): boolean {
  if (used === 0n) return false;
  return than.used === 0n || used * than.limit > than.used * limit;
}
