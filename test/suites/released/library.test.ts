import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  check,
  InvalidInputError,
  nodesToRemove,
  plan,
  readDump,
  report,
  toSnapshot,
} from '../../../client/library.ts';
import hand from '../../../examples/hand/snapshot.json' with { type: 'json' };
import { readPlan } from '../../../src/model/read-plan.ts';
import { deployment, list, node } from '../../unit/kubernetes/objects.ts';
import { releasesFrom } from './releases.ts';

test('a program that uses every export of the released library works', async () => {
  const dump = list(node('a'), node('b'), deployment('web', ['a']));
  const settings = { nodePrices: { a: 2, b: 1 }, currency: 'EUR' };
  const converted = toSnapshot(dump, settings);
  expect(converted).toMatchObject({ snapshot: { currency: 'EUR' }, immovable: [], pending: [] });
  expect(await readDump(JSON.stringify(dump), settings)).toEqual(converted);
  const permissions = { catalog: false, spot: false, arm: false, allowRecreate: true, rightSize: false };
  expect(await report(dump, { reserve: 'none' }, { ...settings, ...permissions })).toMatchObject({
    currency: 'EUR',
    monthlySaving: '1460',
    nodesToRemove: ['a'],
  });
  const result = await plan(hand, { maxMoves: 2 });
  expect(result.cost).toMatchObject({ before: '12', after: '2' });
  expect(nodesToRemove(result)).toEqual(['n1']);
  expect(check({ snapshot: hand }, result).valid).toBe(true);
  expect(check(hand, result, { maxMoves: 1 }).valid).toBe(false);
  const refused = await plan(hand, { maxMoves: -1 }).catch((error) => error);
  expect(refused).toBeInstanceOf(InvalidInputError);
  expect(refused.errors).toMatchObject([{ pointer: '/options/maxMoves' }]);
});

test('the released types are still exported', () => {
  const source = readFileSync('client/library.ts', 'utf8');
  const exported = (source.match(/^export type (\{[^}]*\}|\w+)/gm) ?? []).join(' ').split(/\W+/);
  const released =
    'CheckAnswer ClusterSnapshot Input InputError Options Plan PlanClaim Report ReportSettings Settings Snapshot';
  expect(exported).toEqual(expect.arrayContaining(released.split(' ')));
});

test('the options and plan fields of version 0.2 work in the library', async () => {
  const dump = JSON.parse(readFileSync('examples/gpu/dump.json', 'utf8'));
  const { snapshot, pending } = toSnapshot(dump, { estimatePrices: true });
  const result = await plan(snapshot, { makeRoom: true, restarts: 'replicated' });
  expect(result.room?.places).toHaveLength(pending.length);
  expect(pending).not.toEqual([]);
  expect(check(snapshot, result).valid).toBe(true);
});

test('the options of version 0.3 work in the library, and a plan that it saved is checked and continued', async () => {
  const saved = JSON.parse(readFileSync('test/suites/released/plan-5.json', 'utf8'));
  expect(check(hand, saved).valid).toBe(true);
  expect((await plan(hand, { from: saved })).cost).toMatchObject(saved.cost);
  const { steps, risks } = await report(hand, { steps: [], typesPerGroup: 1 }, { restarts: 'evictable' });
  expect([steps.length, risks]).toEqual([1, expect.any(Array)]);
});

test('the options of version 0.4 work in the library, and a plan that it saved is checked and continued', async () => {
  const saved = JSON.parse(readFileSync('test/suites/released/plan-6.json', 'utf8'));
  expect(check(hand, saved).valid).toBe(true);
  expect((await plan(hand, { from: saved, gap: '1%', keepLatency: true })).cost).toMatchObject(saved.cost);
  expect((await plan(hand, { rebalance: true })).objective.faults).toBeDefined();
});

test.each(releasesFrom('0.5'))(
  'a plan that $commit saved opens with its rules, and is checked and continued',
  async ({ number }) => {
    const input = number < 9 ? 'examples/shop/snapshot.json' : 'test/suites/released/snapshot-9.json';
    const [saved, shop] = [`test/suites/released/plan-${number}.json`, input].map((file) =>
      JSON.parse(readFileSync(file, 'utf8')),
    );
    // Version 0.17 named the flag of this warning only in its message.
    const warnings = saved.warnings.map((each: { cause?: string }) =>
      each.cause === 'safeguard' ? { ...each, flags: ['--spread-level', 'node'] } : each,
    );
    // Version 0.6 kept no room for a lost node within its holds.
    expect(readPlan(saved)).toEqual({
      ...saved,
      warnings,
      ...(number === 8 && { facts: { looseHolds: true } }),
    });
    expect(check(shop, saved).violations).toEqual([]);
    expect(
      // Releases up to 0.15 counted traffic without prices as free. The plan opens no node, so it needs no offers.
      await plan(
        { trafficPrices: [], alternatives: { offers: [] }, ...shop },
        {
          ...saved.rules.options,
          holdLocations: saved.options.holdLocations,
          reserve: saved.options.reserve,
          from: saved,
          workLimit: 50_000,
        },
      ),
    ).toMatchObject({
      cost: saved.cost,
      rules: saved.rules,
    });
  },
);
