import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { withBill } from '../../../generate/bill.ts';
import { largerSnapshot } from '../../../generate/larger-snapshot.ts';
import { mixedOptions, mixedSnapshot } from '../../../generate/mixed-request.ts';
import { compareBill, FIRST_BILL } from '../../solver/brute-force-bill.ts';
import { add, NOTHING_COMPARED } from '../../solver/brute-force-compare.ts';

const engine = createEngine(loadHighs);
const isLong = process.env['RESTOW_LONG'] === '1';

/** A sample of what `npm run test:brute` compares. */
test('plans and bounds agree with brute force', async () => {
  let total = NOTHING_COMPARED;
  for (let i = FIRST_BILL; i < FIRST_BILL + 15; i++) total = add(total, await compareBill(i, engine));
  expect(total.faults).toEqual([]);
  expect(total.billed).toBeGreaterThan(0);
}, 120_000);

test('with all rules mixed in, the checker accepts every plan and its bill', async () => {
  let moving = 0;
  for (let seed = 0; seed < (isLong ? 1500 : 24); seed++) {
    const snapshot = withBill(mixedSnapshot(largerSnapshot(seed), seed), seed >> 1);
    const strategy = seed % 7 < 4 ? 'auto' : 'search';
    const options = { ...mixedOptions(snapshot, seed), strategy, workLimit: 60_000 } as const;
    const { plan, rejected } = await solve(snapshot, options, engine, 'fuzz');
    expect(rejected, `seed ${seed}`).toEqual([]);
    if (plan.slots.length > 0) moving++;
  }
  expect(moving).toBeGreaterThan(2);
}, 3_600_000);
