import { billOf } from '../../model/bill/statement.ts';
import { billFor } from '../../model/check/bill.ts';
import { money } from '../../model/decimal.ts';
import { occupiedNodes } from '../../model/replicas/placement.ts';
import { billedNodes } from '../realized-saving.ts';
import type { Solved } from '../solve-request.ts';
import { signedMoney, sumOfPrices } from './wording.ts';

/** The hourly bill before a plan. The plan's own leaves out the billed nodes that are empty. */
export function billToday(solved: Solved): bigint {
  const { plan } = solved;
  const { before, returnable } = billOf(plan);
  const idle = returnable === undefined ? sumOfPrices(plan.returnable) : money(returnable);
  return signedMoney(before) + idle + billOfFilled(solved);
}

/** What the empty nodes that the plan fills add to today's bill. */
function billOfFilled({ request: { snapshot }, plan }: Solved): bigint {
  const filled = new Set(plan.slots.flatMap(({ moves }) => moves.map(({ to }) => to))).difference(
    occupiedNodes(snapshot).union(new Set(plan.options.keep?.nodes)),
  );
  const billed = billedNodes(snapshot);
  const others = billed.filter(({ name }) => !filled.has(name));
  return others.length === billed.length ? 0n : billFor(snapshot, billed) - billFor(snapshot, others);
}
