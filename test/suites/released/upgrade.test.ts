import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { bindingHolds } from '../../../src/model/plan/holds.ts';
import { readPlan } from '../../../src/model/read-plan.ts';
import { upgradeSnapshot } from '../../../src/model/upgrade/snapshot.ts';
import { releasesFrom } from './releases.ts';

const fixture = (name: string) => JSON.parse(readFileSync(`test/suites/released/${name}.json`, 'utf8'));

test.each(releasesFrom('0.3'))(
  'a plan of release $number keeps its content, and is upgraded only once',
  ({ number }) => {
    const saved = fixture(`plan-${number}`);
    const plan = readPlan(saved);
    expect(plan).toMatchObject({ slots: saved.slots, bill: saved.bill, options: saved.options });
    expect(readPlan(plan)).toEqual(plan);
    expect(plan.facts?.lacksRules ?? false).toBe(saved.rules === undefined);
  },
);

test('a plan that states only `cost` gets a bill, with its empty nodes in the whole saving', () => {
  const { bill: _, ...saved } = fixture('plan-5');
  const cost = { ...saved.cost, before: '3', after: '2', saved: '1' };
  const plan = readPlan({ ...saved, cost, returnable: [{ node: 'idle', pricePerHour: '0.25' }] });
  expect(plan.bill).toMatchObject({
    before: '3',
    after: '2',
    saved: '1',
    whole: { before: '3.25', saved: '1.25' },
  });
});

test('only the holds of version 0.6 keep no room', () => {
  const saved = fixture('plan-17');
  const workloads = saved.holds.workloads.map((each) => ({ ...each, strength: 'required' }));
  const binding = (solverVersion: string) =>
    bindingHolds(readPlan({ ...saved, solverVersion, holds: { ...saved.holds, workloads } }));
  expect(workloads).not.toEqual([]);
  expect([binding('0.6.0+0'), binding('0.7.0+0')]).toEqual([[], workloads]);
});

test('a current snapshot is not copied', () => {
  const snapshot = fixture('snapshot-9');
  expect(upgradeSnapshot(snapshot)).toBe(snapshot);
});
