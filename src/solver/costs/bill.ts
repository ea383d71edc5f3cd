/** The exact bill before and after a plan: nodes, commitments and traffic charges. */

import { maxBigint } from '../../model/decimal.ts';
import { type Charges, formatBill, totalOf } from '../../model/plan/statement.ts';
import type { RiseOnlyCall } from '../../model/problem/traffic.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import type { WholeBill } from '../../model/snapshot/bill.ts';
import type { Node, Snapshot } from '../../model/snapshot.ts';
import { chargeOf, type PlacedCall, placedCalls } from '../bill/call-costs.ts';
import { placedBy } from '../bill/communication.ts';
import { NodeBill } from '../bill/node-bill.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import { moneyUnits } from './money.ts';
import { progressAfter } from './progress.ts';

/** The exact bill after a schedule. @param empty further nodes that are paid for */
export function chargesAfter(problem: Problem, schedule: Schedule, empty: readonly number[] = []): Charges {
  const { hosted } = progressAfter(problem, schedule);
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
): WholeBill {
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
  if (!problem.tariff) return undefined;
  return placedCalls(problem, placedBy(problem, schedule)).reduce((sum, call, index) => {
    const { riseOnly } = problem.traffic[index];
    return sum + (riseOnly?.isUnknown ? unknownCharge(problem, call, riseOnly) : chargeOf(problem, call));
  }, 0n);
}

/** Today's charge of a call whose route is unknown, and its largest rise under any route. */
function unknownCharge(problem: Problem, call: PlacedCall, { routes, ...today }: RiseOnlyCall): bigint {
  const { zoneOfLocation } = today;
  const before = routes.map((route) => chargeOf(problem, { ...call, ...today, route }));
  const rises = routes.map((route, i) => chargeOf(problem, { ...call, zoneOfLocation, route }) - before[i]);
  return before[0] + rises.reduce(maxBigint, 0n);
}
