/** The exact bill before and after a plan: nodes, commitments and traffic charges. */
import type { Bill } from '../../model/bill/format.ts';
import { type Charges, formatBill, totalOf } from '../../model/bill/statement.ts';
import { hourlyCharge } from '../../model/bill/tariff.ts';
import { isNearer } from '../../model/problem/traffic-charges.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { NodeBill } from '../bill/node-bill.ts';
import { nearestOf } from '../bill/traffic-costs.ts';
import { placedBy } from '../communication.ts';
import { applyRows, initialProgress } from '../progress.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../schedule.ts';
import { moneyUnits } from './money.ts';

/** The exact bill after a schedule. @param empty further nodes that are paid for */
export function chargesAfter(problem: Problem, schedule: Schedule, empty: readonly number[] = []): Charges {
  const progress = initialProgress(problem);
  applyRows(problem, progress, rowsOf(schedule));
  const { hosted } = progress;
  for (const node of empty) hosted[node] += 1;
  const { bill, kept, commitments } = problem;
  const prices = bill.reduce((sum, price, node) => (hosted[node] > 0 || kept[node] ? sum + price : sum), 0);
  const { cover } = new NodeBill(problem, hosted);
  return {
    nodes: moneyUnits(problem, prices) - (cover?.covered ?? 0n),
    commitments: commitments?.fees,
    unusedCommitment: cover?.unused,
    traffic: trafficAfter(problem, schedule),
  };
}

/** The total bill after a schedule, in 10⁻¹² of the currency per hour. */
export function billAfter(problem: Problem, schedule: Schedule): bigint {
  return totalOf(chargesAfter(problem, schedule));
}

/**
 * @param returnable names of the billed nodes that are empty throughout
 * @param bought empty nodes that are billed only after the plan
 */
export function planBill(
  problem: Problem,
  schedule: Schedule,
  returnable: readonly string[],
  bought: readonly number[] = [],
): Bill {
  const before = chargesAfter(problem, EMPTY_SCHEDULE);
  const names = new Set(returnable);
  const empty = [...problem.nodeNames.keys()].filter((node) => names.has(problem.nodeNames[node]));
  const extra = problem.commitments ? chargesAfter(problem, EMPTY_SCHEDULE, empty).nodes - before.nodes : 0n;
  return formatBill(before, chargesAfter(problem, schedule, bought), extra);
}

function trafficAfter(problem: Problem, schedule: Schedule): bigint | undefined {
  const { tariff, traffic, replicas } = problem;
  if (!tariff) return undefined;
  const placed = placedBy(problem, schedule);
  const prefers = (g: number, h: number, other: number): boolean => isNearer(problem, g, h, other);
  let total = 0n;
  for (const { from, to, stress, isRouted } of traffic) {
    let prices = 0n;
    for (const [g, callers] of placed[from]) {
      if (isRouted) prices += BigInt(callers) * tariff(g, nearestOf(prefers, g, placed[to].keys()));
      else for (const [h, callees] of placed[to]) prices += BigInt(callers * callees) * tariff(g, h);
    }
    total += hourlyCharge(BigInt(stress), prices, BigInt(replicas[from] * (isRouted ? 1 : replicas[to])));
  }
  return total;
}
