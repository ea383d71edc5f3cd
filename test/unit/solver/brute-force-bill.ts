import type { Options } from '../../../src/model/options.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Engine } from '../../../src/solver/core/highs.ts';
import { withBill } from '../../generate/bill.ts';
import { withRealMoney } from '../../generate/money.ts';
import { tinySnapshot } from '../../generate/tiny-snapshot.ts';
import { reachable } from './brute-force.ts';
import {
  answerFaults,
  bestReached,
  type Comparison,
  levels,
  NOTHING_COMPARED,
  objectives,
} from './brute-force-compare.ts';
import { tightSnapshot } from './brute-force-tight.ts';
import { invoice } from './invoice.ts';

/** Instances with traffic prices and commitments have these numbers. */
export const FIRST_BILL = 90_000;

/**
 * One request about instance i. `auto` and `ilp` must prove the optimum, unless commitments are irregular: then their
 * bounds may be weaker. No strategy may state a bound above the optimum, or a bill that `invoice` contradicts.
 */
export async function compareBill(i: number, engine: Engine): Promise<Comparison> {
  const { calls: _, ...plain } = i % 5 < 2 ? tinySnapshot(i) : tightSnapshot(i);
  const isRegular = i % 4 > 0 || i % 3 === 0;
  const snapshot = withBill(plain, i, isRegular);
  const options: Options = {
    ...objectives(i)[Number(i % 7 > 1)],
    keepSpread: i % 8 === 1,
    ...(i % 11 < 3 && { communicationPrice: '300' }),
    savingCurve: true,
    workLimit: 250_000_000,
  };
  const reached = reachable(snapshot, 'slots', options);
  const best = bestReached(snapshot, options, reached);
  const { commitments: __, trafficPrices: ___, ...unaware } = snapshot;
  const byPrice = bestReached(unaware, options, reachable(unaware, 'slots', options));
  const expected = levels(snapshot, options, best);
  const misstated: string[] = [];
  const see = (strategy: string, { bill, placement }: Plan) => {
    const due = invoice(snapshot, placement);
    if (!(Math.abs(Number(bill?.after) - due) < 1e-5))
      misstated.push(`instance ${i}: ${strategy} states a bill of ${bill?.after}, not ${due}`);
  };
  const [provers, others] = [['auto', 'ilp'] as const, ['exact', 'search', 'heuristic'] as const];
  const strategies = isRegular
    ? { proving: provers, others }
    : { proving: [], others: [...provers, ...others] };
  const faults = await answerFaults(i, { snapshot, options, best: expected }, strategies, engine, see);
  return {
    ...NOTHING_COMPARED,
    questions: 1,
    moving: Number(best.moves > 0),
    severalSlots: Number(best.slots > 1),
    billed: Number(JSON.stringify(best.path) !== JSON.stringify(byPrice.path)),
    faults: [...faults, ...misstated],
  };
}

/** Instances with the prices and commitments of `withRealMoney` have these numbers. */
export const FIRST_MONEY = 300_000;

/** With twelve decimals, the tolerances of HiGHS prevent a proof. So every claim must only be true. */
export async function compareMoney(i: number, engine: Engine): Promise<Comparison> {
  const snapshot = withRealMoney(i % 5 < 2 ? tinySnapshot(i) : tightSnapshot(i), i);
  const options: Options = i % 4 === 0 ? { objective: { kind: 'lexicographic' } } : {};
  const best = bestReached(snapshot, options, reachable(snapshot, 'slots', options));
  const request = { snapshot, options, best: levels(snapshot, options, best) };
  const faults = await answerFaults(i, request, { proving: [], others: ['auto', 'ilp', 'search'] }, engine);
  return { ...NOTHING_COMPARED, questions: 1, moving: Number(best.moves > 0), faults };
}
