import { expect, test } from 'vitest';
import { plan as solve } from '../../../client/library.ts';
import type { Options } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { suggestedPrice } from '../../../src/model/suggested-price.ts';
import { createReport } from '../../../src/planning/report/report.ts';
import { CHATTY, CROWDED, MISSED_PATH, NOISY, regions } from '../../generate/regions.ts';
import { DUMP, NETWORK } from '../../generate/two-regions.ts';
import { harness } from './harness.ts';

const { file, restow, report } = harness();

/** The report, its offer, and the report that the offer's flags give. */
async function followed(name: 'fasterCalls' | 'higherFloor', ...args: string[]) {
  const first = await report(...args);
  const second = await report(...args, ...(first[name]?.flags ?? []));
  expect(first[name]).toMatchObject({
    monthlyBill: second.monthlyBill.after,
    moves: second.plan.objective.moves,
    meanRoundTripMicroseconds: second.plan.network?.meanRoundTripMicroseconds?.after,
  });
  expect(second[name]).toBeUndefined();
  return { first, offer: first[name], second };
}

test('one plan saves and meets a missed limit, and the screen names its price once', async () => {
  const { text } = await restow('plan', file(MISSED_PATH));
  expect(text).toContain(
    'Faster calls with --communication-price 0.000002: mean round trip 0 ms, slowest 0 ms, 1 of 1 limits met, 2 moves, bill 438 USD a month (the same).',
  );
  expect(text).not.toMatch(/--rebalance|communicationPrice/);
  const { second } = await followed('fasterCalls', file(MISSED_PATH));
  expect(second.plan.network?.missed).toEqual([]);
});

test('the flags reproduce an offer whose search ends at the work limit', async () => {
  const { first, offer } = await followed('fasterCalls', file(regions(12, 2)), '--work-limit', '150000');
  expect(offer?.meanRoundTripMicroseconds).toBeLessThan(
    Number(first.plan.network?.meanRoundTripMicroseconds?.after) / 2,
  );
});

test('the offer for a dump keeps the reserve, and its bill counts traffic', async () => {
  const prices = file({ trafficPrices: [{ from: 'us-east-1a', to: 'us-west-2a', pricePerGB: 0.02 }] });
  const args = [file(DUMP), '--network', file(NETWORK), '--prices', prices];
  const { first, offer, second } = await followed('fasterCalls', ...args);
  expect(first.plan.network?.meanRoundTripMicroseconds?.after).toBe(60_000);
  expect(offer).toMatchObject({ moves: 2, slowestRoundTripMicroseconds: 0, monthlyBill: '438' });
  expect(Number(offer?.monthlyCost)).toBeLessThan(0);
  expect(second.plan.options.reserve).toMatchObject({ rollouts: true, nodeLoss: true });
});

test.each([[[]], [['--keep-latency']]])('a higher floor restores the saving, with %j', async (flags) => {
  const { first, offer } = await followed('higherFloor', file(NOISY), ...flags);
  expect(offer).toMatchObject({
    flags: ['--latency-floor', '2200'],
    monthlySaving: '292',
    slowestRoundTripMicroseconds: 2050,
  });
  expect(first.fasterCalls).toBeUndefined();
  expect((await restow('plan', file(NOISY), ...flags)).text).toContain('2.2 ms with --latency-floor 2200');
});

test('a floor is in the measure of the latencies, and a round trip is not', async () => {
  const { offer } = await followed(
    'higherFloor',
    file({ ...NOISY, latency: { ...NOISY.latency, measure: 'one-way' } }),
  );
  expect(offer).toMatchObject({ flags: ['--latency-floor', '2200'], slowestRoundTripMicroseconds: 4100 });
});

test('no floor is offered that would let a call leave its region', async () => {
  expect((await report(file(CROWDED))).higherFloor).toBeUndefined();
});

test.each<[string, Snapshot, Options]>([
  ['without calls', { ...CROWDED, calls: [] }, { keepLatency: true }],
  ['without slower calls', CHATTY, {}],
  ['without stress', { ...MISSED_PATH, calls: [] }, {}],
  ['with named steps', MISSED_PATH, { steps: ['none'] }],
  ['with a strategy that ignores the price', MISSED_PATH, { strategy: 'heuristic' }],
])('a report %s searches for no offer', async (_, snapshot, options) => {
  const asked: Options[] = [];
  await createReport({ snapshot, options }, (request) => {
    asked.push(request.options);
    return solve(request.snapshot, request.options);
  });
  expect(asked.filter((each) => each.communicationPrice || each.latencyFloorMicroseconds)).toEqual([]);
});

test('the suggested price is valid beside prices with twelve decimals', async () => {
  const nodes = NOISY.nodes.map((node, i) => ({ ...node, pricePerHour: `${200 + i}.000000000001` }));
  const pairs = [...(NOISY.latency?.pairs ?? []), { from: 'a-far', to: 'c-old', microseconds: 300_000 }];
  const snapshot = { ...NOISY, nodes, latency: { pairs } };
  const communicationPrice = suggestedPrice(snapshot, await solve(snapshot, {}));
  expect((await solve(snapshot, { communicationPrice })).options.communicationPrice).toBe('0.0005');
});
