/** With priced calls, the search for a report's figure ends once it has stalled. */
import { expect, test } from 'vitest';
import { embedded } from '../../../../client/planner/embedded.ts';
import { StepsTable } from '../../../../client/terminal/steps-table.ts';
import { forFigure } from '../../../../src/model/options/for-figure.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { lowerBoundField } from '../../../../src/planning/report/price-setting.ts';
import { reportOn } from '../../../../src/planning/report/report.ts';

const names = ['a', 'b', 'c'].flatMap((zone) => [1, 2, 3, 4, 5].map((n) => `${zone}${n}`));
const snapshot: Snapshot = {
  nodes: names.map((name, n) => ({
    name,
    location: `eu-west-1${name[0]}`,
    pricePerHour: `0.${20 + (n % 4)}`,
    allocatable: { cpu: 4 },
  })),
  workloads: Array.from({ length: 30 }, (_, w) => ({
    name: `w${w}`,
    requests: { cpu: `${430 + 170 * (w % 7)}m` },
    replicas: { [names[w % 15]]: 1, [names[(w + 7) % 15]]: 1 },
  })),
  calls: Array.from({ length: 58 }, (_, c) => ({
    from: `w${c < 29 ? c >> 1 : c - 29}`,
    to: `w${c < 29 ? c + 1 : ((c - 29) * 7 + 3) % 30}`,
    stress: `${100 * (1 + (c % 5))}k`,
  })).filter(
    ({ from, to }, c, all) => from !== to && all.findIndex((one) => one.from === from && one.to === to) === c,
  ),
};

test('a figure takes less work than its flags, which deliver at least as much', {
  timeout: 120_000,
}, async () => {
  const request = { snapshot, options: {} };
  const [figure, plan] = [await embedded.plan(forFigure(request)), await embedded.plan(request)];
  expect(figure.work).toBeLessThan(plan.work);
  expect(Number(plan.bill.saved)).toBeGreaterThanOrEqual(0.99 * Number(figure.bill.saved));
  expect([figure, plan].map((each) => lowerBoundField(each, { request, plan }))).toEqual([
    { isLowerBound: true },
    {},
  ]);
});

test('the row of such a figure says "at least", and counts no new nodes', async () => {
  const request = { snapshot, options: { maxMoves: 0 } };
  const report = reportOn({ request, plan: await embedded.plan(request) });
  const [first] = report.steps;
  const step = {
    ...first,
    ...{ id: 'instance-types', title: 'Cheaper types', status: 'saves', isLowerBound: true },
    ...{ monthlyCost: String(Number(first.monthlyCost) - 100), monthlySaving: '100' },
    effects: { ...first.effects, newNodes: 8 },
  };
  const table = new StepsTable(report, 80).add(step).join('\n');
  expect(table).toContain('at least 100  Cheaper types: 0 moves, new nodes');
});
