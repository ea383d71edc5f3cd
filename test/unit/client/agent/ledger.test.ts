import { expect, test } from 'vitest';
import { Ledger } from '../../../../client/agent/ledger.ts';
import { fromStoredEntries } from '../../../../client/agent/ledger-format.ts';
import type { Kube } from '../../../../client/cluster/kube.ts';
import { compress } from '../../../../client/execute/journal/compression.ts';
import { orderOf } from '../large-records.ts';
import { MemoryKube } from '../memory-kube.ts';

test("a run counts its planned moves against the day's limit until the number it began is known", async () => {
  const data = { ledger: '{}' };
  const kube = {
    get: async () => ({ data }),
    patch: async (_, [, { value }]) => Object.assign(data, { ledger: value }),
  } satisfies { get: unknown; patch: (path: string, patch: { value: string }[]) => unknown };
  const ledger = new Ledger(kube as unknown as Kube);
  await ledger.begin({ plan: 'automatic', claim: 0, run: 'run', places: {} }, 40);
  await ledger.settle('run', 'failed', 'stopped');
  expect(await ledger.movedToday()).toBe(40);
  await ledger.settle('run', 'failed', 'stopped', 3);
  expect(await ledger.movedToday()).toBe(3);
});

test.each([
  [true, []],
  [false, ['plan']],
])('after a shortfall with isFromLoad %s, the back-offs are %j', async (isFromLoad, expected) => {
  const ledger = new Ledger(new MemoryKube().kube);
  await ledger.begin({ plan: 'approved', claim: 1, run: 'run', places: {} }, 4);
  await ledger.settle('run', 'failed', 'a stays', 3, { isFromLoad });
  await ledger.end('failed', 'a stays');
  expect((await ledger.history()).backOffs?.map(({ kind }) => kind)).toEqual(expected);
});

test('the packed tables of an earlier release are read, with the plain entries beside them', () => {
  const { places, ...order } = orderOf(2);
  const stored = {
    order: { ...order, places: {}, packedPlaces: compress(places) },
    packedMovedAt: compress({ 'shop/web': 1, 'shop/api': 1 }),
    movedAt: { 'shop/api': 2 },
    packedPeaks: compress({ 'shop/web': [[12, 20_458]] }),
  };
  expect(fromStoredEntries(stored)).toEqual({
    order: orderOf(2),
    movedAt: { 'shop/web': 1, 'shop/api': 2 },
    peaks: { 'shop/web': [[12, 20_458]] },
  });
});
