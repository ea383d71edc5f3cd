import { money } from '../../model/decimal.ts';
import { grownTraffic } from '../growth.ts';
import { patchedTraffic } from '../local-routing.ts';
import type { Solved } from '../solve-request.ts';

/** The whole hourly bill before a plan. */
export function billToday({ request, plan }: Solved): bigint {
  return money(plan.bill.whole.before) - grownTraffic(request.snapshot) + patchedTraffic(request.snapshot);
}
