/** Where pending pods take room from the reserve, the search for a report's figure solves no restricted request. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { toSnapshot } from '../../../../client/library.ts';
import { embedded } from '../../../../client/planner/embedded.ts';
import { forFigure } from '../../../../src/model/options/for-figure.ts';
import { lowerBoundField } from '../../../../src/planning/report/price-setting.ts';

test('such a figure takes less work than its flags, and is marked as a lower bound unless it is proved', {
  timeout: 120_000,
}, async () => {
  const objects = JSON.parse(readFileSync('examples/cluster/objects.json', 'utf8'));
  const { snapshot } = toSnapshot(objects, { estimatePrices: true });
  const request = { snapshot, options: { spreadLevel: 'node' } } as const;
  const [figure, plan] = [await embedded.plan(forFigure(request)), await embedded.plan(request)];
  expect(figure.work).toBeLessThan(0.8 * plan.work);
  expect(Number(plan.bill.saved)).toBeGreaterThanOrEqual(0.99 * Number(figure.bill.saved));
  expect(lowerBoundField(figure, { request, plan })).toEqual({});
  for (const { objective } of [figure, plan])
    objective.levels[0].withinMargin = { bound: '3', gap: '0.208652' };
  expect([figure, plan].map((each) => lowerBoundField(each, { request, plan }))).toEqual([
    { isLowerBound: true },
    {},
  ]);
});
