import { expect, test } from 'vitest';
import { Ledger } from '../../../client/agent/ledger.ts';
import type { Kube } from '../../../client/cluster/kube.ts';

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
