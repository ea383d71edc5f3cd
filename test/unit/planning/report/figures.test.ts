import { expect, test } from 'vitest';
import { embedded } from '../../../../client/planner/embedded.ts';
import { StepsTable } from '../../../../client/terminal/steps-table.ts';
import { forFigure, isForFigure } from '../../../../src/model/options/for-figure.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { readPlan } from '../../../../src/model/read-plan.ts';
import { type PlanRequest, readPlanRequest } from '../../../../src/model/read-request.ts';
import { createReport } from '../../../../src/planning/report/report.ts';

/** Emptying `dear` saves 100 an hour. Emptying `cheap` saves `price`, and restarts the database. */
function request(price: string, options: Options = {}): PlanRequest {
  const node = (name: string, pricePerHour: string, cpu: number) => ({
    name,
    pricePerHour,
    allocatable: { cpu },
  });
  const read = readPlanRequest({
    snapshot: {
      nodes: [node('dear', '100', 4), node('cheap', price, 1), node('stays', '1', 8)],
      workloads: [
        { name: 'web', requests: { cpu: 1 }, replicas: { dear: 1 } },
        { name: 'db', requests: { cpu: 1 }, replicas: { cheap: 1 }, mode: 'recreate' },
        { name: 'fixed', requests: { cpu: 1 }, replicas: { stays: 1 }, movable: false },
      ],
    },
    options: { objective: { kind: 'weighted', alpha: '0.01' }, ...options },
  });
  return 'errors' in read ? expect.fail(read.errors[0].message) : read;
}

async function reportWithPlans(asked: PlanRequest) {
  const plans: Plan[] = [];
  const report = await createReport(asked, async (each) => {
    plans.push(await embedded.plan(each));
    return plans[plans.length - 1];
  });
  return { report, plans, restarts: report.steps.find(({ id }) => id === 'restarts') };
}

test.each([
  ['0.9', 'no-saving'],
  ['1.1', 'saves'],
])('downtime that adds %s to a saving of 100 has the status %s', async (price, status) => {
  expect((await reportWithPlans(request(price))).restarts?.status).toBe(status);
});

test('a step that is named counts however little it saves, and has a plan to apply', async () => {
  const { restarts, plans } = await reportWithPlans(request('0.9', { steps: ['restarts'] }));
  expect(restarts).toMatchObject({ status: 'saves', plan: { downtime: 1 } });
  expect(readPlan(restarts?.plan)).not.toHaveProperty('errors');
  expect(plans.filter(isForFigure)).toEqual([]);
});

test('a report holds no plan that was searched for a figure, and no reader accepts one', async () => {
  const { report, plans, restarts } = await reportWithPlans(request('5'));
  expect(plans.map(isForFigure)).toEqual([false, true]);
  expect(restarts).toMatchObject({ status: 'saves', effects: { restarts: 1 } });
  expect(JSON.stringify(report)).not.toContain('forFigure');
  expect(readPlan(plans[1])).toMatchObject({ errors: [{ pointer: '/options/forFigure' }] });
});

test('a search for a figure never answers the plain request from a cache', async () => {
  const [plain, figure] = [await embedded.plan(request('5')), await embedded.plan(forFigure(request('5')))];
  expect(figure.bill).toEqual(plain.bill);
  expect(figure.questionDigest).not.toBe(plain.questionDigest);
});

test('a terminal gets each row once, with its whole saving, its moves and its flags', async () => {
  const { report } = await reportWithPlans(request('5'));
  const table = new StepsTable(report, 100);
  expect(report.steps.flatMap((step) => table.add(step)).concat(table.end(report))).toEqual([
    '',
    'With more flags, the whole saving in USD a month could be:',
    '  76,650  Allow restarts: 2 moves, 1 pod briefly down',
    '          --allow-recreate',
  ]);
});

test.each([
  ['4', 'saves'],
  ['6', 'no-saving'],
])('restarts that add 5 to a plan that may be %s from the best have the status %s', async (gap, status) => {
  const report = await createReport(request('5'), async (each) => {
    const plan = await embedded.plan(each);
    if (isForFigure(plan)) return plan;
    const [level] = plan.objective.levels;
    const levels = [{ ...level, bound: (Number(level.value) - Number(gap)).toFixed(2) }];
    return { ...plan, objective: { ...plan.objective, levels } };
  });
  expect(report.steps.find(({ id }) => id === 'restarts')?.status).toBe(status);
});

test('no later step inherits restarts that did not count', async () => {
  const { report } = await reportWithPlans(request('0.9'));
  const later = report.steps.slice(report.steps.findIndex(({ id }) => id === 'restarts') + 1);
  expect(later.length).toBeGreaterThan(0);
  expect(later.flatMap(({ flags }) => flags)).not.toContain('--allow-recreate');
});

test('flags that exceed a line are continued as in a shell', async () => {
  const { report, restarts } = await reportWithPlans(request('5'));
  const flags = ['--restarts', 'evictable', '--allow-recreate', '--unpin', 'empty-dir'];
  expect(new StepsTable(report, 52).add({ ...restarts, flags }).slice(-2)).toEqual([
    '          --restarts evictable --allow-recreate \\',
    '            --unpin empty-dir',
  ]);
});
