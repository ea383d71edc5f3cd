/** The exact bill before and after a plan: nodes, commitments and traffic charges. */

import type { Bill } from '../../model/bill/format.ts';
import { type Charges, formatBill, totalOf } from '../../model/bill/statement.ts';
import { hourlyCharge } from '../../model/bill/tariff.ts';
import { isNearer } from '../../model/problem/traffic-charges.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import type { Node, Snapshot } from '../../model/snapshot.ts';
import { NodeBill } from '../bill/node-bill.ts';
import { nearestOf } from '../bill/traffic-costs.ts';
import { placedBy } from '../communication.ts';
import { applyRows, initialProgress } from '../progress.ts';
import { exactCost } from '../routing.ts';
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

/** @param problem keeps the empty nodes that stay @param snapshot canonical */
export function planBill(
  problem: Problem,
  { nodes }: Snapshot,
  { before, after }: { before: Charges; after: Charges },
  returnable: readonly { node: string }[],
): Bill {
  const nodeCharges = (isPaid: (node: Node) => boolean): bigint => {
    const paid = [...nodes.keys()].filter((node) => isPaid(nodes[node]));
    return chargesAfter({ ...problem, tariff: undefined }, EMPTY_SCHEDULE, paid).nodes;
  };
  const names = new Set(returnable.map(({ node }) => node));
  return formatBill(before, after, {
    returnable: nodeCharges(({ name }) => names.has(name)) - before.nodes,
    all: nodeCharges(({ billedWhenEmpty }) => billedWhenEmpty !== false) - before.nodes,
  });
}

function trafficAfter(problem: Problem, schedule: Schedule): bigint | undefined {
  const { tariff, traffic, replicas } = problem;
  if (!tariff) return undefined;
  const placed = placedBy(problem, schedule);
  const prefers = (g: number, h: number, other: number): boolean => isNearer(problem, g, h, other);
  let total = 0n;
  for (const { from, to, stress, isRouted, route } of traffic) {
    if (route) {
      total += exactCost(problem, { from, to, route }, placed, tariff, (prices, shares) =>
        hourlyCharge(BigInt(stress), prices, shares),
      );
      continue;
    }
    let prices = 0n;
    for (const [g, callers] of placed[from]) {
      if (isRouted) prices += BigInt(callers) * tariff(g, nearestOf(prefers, g, placed[to].keys()));
      else for (const [h, callees] of placed[to]) prices += BigInt(callers * callees) * tariff(g, h);
    }
    total += hourlyCharge(BigInt(stress), prices, BigInt(replicas[from] * (isRouted ? 1 : replicas[to])));
  }
  return total;
}
