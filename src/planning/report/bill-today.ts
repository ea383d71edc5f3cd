import { billFor } from '../../model/check/bill.ts';
import { money } from '../../model/decimal.ts';
import { billedNodes } from '../realized-saving.ts';
import type { Solved } from '../solve-request.ts';

/** The whole hourly bill before a plan. A plan of an earlier release does not state it. */
export function billToday({ request: { snapshot }, plan }: Solved): bigint {
  return plan.bill?.whole ? money(plan.bill.whole.before) : billFor(snapshot, billedNodes(snapshot));
}
