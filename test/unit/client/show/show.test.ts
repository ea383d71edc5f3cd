import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { PlanComparison } from '../../../../src/comparisons/comparison.ts';
import { Report } from '../../../../src/planning/report/format.ts';
import { harness } from '../commands/harness.ts';

const { file, restow, report } = harness();
const SHOP = 'test/unit/client/commands/two-cloud-shop.yaml';
const [cheapest, withoutAzure] = [file(''), file('')];
const MAKES_ROOM = /reports-0 azure-1 aws-3 surge makes room for \S+ of default\/\w+/;

beforeAll(async () => {
  await restow('plan', SHOP, '--steps', 'none', '--out', cheapest);
  await restow('plan', SHOP, '--drain', 'cloud=azure', '--steps', 'none', '--out', withoutAzure);
});

describe('one plan', () => {
  test.each(['table', 'wide', 'markdown'])('-o %s needs no snapshot', async (format) => {
    const { code, text, err } = await restow('show', withoutAzure, '-o', format);
    expect([code, err]).toEqual([0, '']);
    expect(text).toMatch(/432\.86 → 438\.00 USD.*reports-0.*empties azure-1/);
  });

  test('-o json and -o yaml print the saved plan', async () => {
    const yaml = file((await restow('show', cheapest, '-o', 'yaml')).out);
    const { out } = await restow('show', yaml, '-o', 'json');
    expect(JSON.parse(out)).toEqual(JSON.parse(readFileSync(cheapest, 'utf8')));
  });

  test('the snapshot gives the other reasons, and the report', async () => {
    expect((await restow('show', cheapest)).err).toContain('add --objects FILE');
    expect((await restow('show', cheapest, '-o', 'report')).code).toBe(2);
    expect((await restow('show', cheapest, '--objects', SHOP)).text).toMatch(MAKES_ROOM);
    const shown = Report.parse(
      JSON.parse((await restow('show', cheapest, '--objects', SHOP, '-o', 'report')).out),
    );
    const { moves, byLocation, headline } = await report(SHOP, '--steps', 'none');
    expect(shown).toMatchObject({ moves, byLocation, headline });
  });

  test('a saved report has every reason, and the bill by location', async () => {
    const saved = file(await report(SHOP, '--steps', 'none'));
    for (const format of ['table', 'wide', 'markdown']) {
      const { text } = await restow('show', saved, '-o', format);
      const plain = text.replaceAll(/[`|]/g, '').replaceAll(/ +/g, ' ');
      expect(plain).toMatch(MAKES_ROOM);
      expect(plain).toContain('Traffic 9.46 → 2.37 7.10');
    }
  });

  test('a snapshot at other prices is refused', async () => {
    const prices = file({ nodePrices: { 'aws-1': 1 } });
    const { code, err } = await restow('show', cheapest, '--objects', SHOP, '--prices', prices);
    expect([code, err]).toEqual([2, expect.stringContaining('its bill differs')]);
  });

  test("a plan of 0.17 keeps its bill for a DaemonSet's calls", async () => {
    const snapshot = file({
      nodes: ['a', 'b'].map((name) => ({ name, location: name, allocatable: { cpu: 4 }, pricePerHour: 1 })),
      workloads: [{ name: 'store', requests: { cpu: 1 }, replicas: { a: 1 } }],
      externals: [{ name: 'shipper', nodes: ['a', 'b'] }],
      calls: [{ from: 'shipper', to: 'store', stress: '1M' }],
      trafficPrices: [{ from: 'b', to: 'a', pricePerGB: '0.02' }],
    });
    const plan = JSON.parse((await restow('plan', snapshot, '-o', 'json')).out);
    expect(plan.bill.traffic).toMatchObject({ before: '0.036', after: '0' });
    // That release counted other pods of the DaemonSet, both before and after the plan.
    const traffic = { before: '0.03', after: '0.03' };
    const bill = { ...plan.bill, before: '1.03', after: '1.03', traffic };
    const earlier = file({ ...plan, bill, solverVersion: '0.17.0+4ac94ce4b559' });
    const show = (saved, ...flags) => restow('show', saved, '--objects', snapshot, '-o', 'report', ...flags);
    expect(JSON.parse((await show(earlier)).out).plan.bill.after).toBe('1.03');
    expect((await show(earlier, '--prices', file({ nodePrices: { a: 2 } }))).err).toContain(
      'its bill differs',
    );
    expect((await show(file({ ...plan, bill }))).err).toContain('its bill differs');
  });

  test.each([[[]], [[SHOP]], [['missing.json']], [[cheapest, '-o', 'pdf']], [[file({ slots: [] })]]])(
    'wrong arguments exit with 2 (%#)',
    async (argv) => {
      expect((await restow('show', ...argv)).code).toBe(2);
    },
  );
});

describe('two plans', () => {
  const compared = async (...argv: string[]): Promise<PlanComparison> =>
    PlanComparison.parse(JSON.parse((await restow('show', ...argv, '-o', 'json')).out));

  test('differ in the same way with and without their snapshot', async () => {
    const comparison = await compared(cheapest, withoutAzure);
    expect(comparison.nodes).toEqual([
      { node: 'aws-2', first: 'emptied', second: 'kept' },
      { node: 'azure-1', first: 'kept', second: 'emptied' },
    ]);
    expect(await compared(cheapest, withoutAzure, '--objects', SHOP)).toEqual(comparison);
  });

  test('are printed as tables', async () => {
    expect((await restow('show', cheapest, withoutAzure)).text).toContain('425.77 438.00 +12.23');
    expect((await restow('show', cheapest, cheapest, '-o', 'markdown')).text).toContain('the same moves');
  });
});

test('--detailed-exitcode exits with 3 only for a plan with changes', async () => {
  const codeOf = async (...flags: string[]): Promise<number> =>
    (await restow('plan', SHOP, '--steps', 'none', '--work-limit', '300000', ...flags)).code;
  expect(await codeOf()).toBe(0);
  expect(await codeOf('--detailed-exitcode')).toBe(3);
  expect(await codeOf('--detailed-exitcode', '--json')).toBe(3);
  expect(await codeOf('--detailed-exitcode', '--minimum-saving', '5%')).toBe(0);
  expect(await codeOf('--detailed-exitcode', '--evacuate', 'aws-1')).toBe(1);
  expect(await codeOf('--detailed-exitcode', '--drain', 'cloud=none')).toBe(2);
});

test('--prices replaces the prices of a snapshot that it matches', async () => {
  const prices = file({ nodePrices: { 'azure-1': 1 } });
  const { byLocation } = await report(SHOP, '--prices', prices, '--steps', 'none');
  expect(byLocation?.map(({ monthlyBill }) => monthlyBill.before).slice(0, 2)).toEqual(['292', '730']);
  for (const misfit of [
    { nodePrices: { other: 1 } },
    { currency: 'EUR', nodePrices: { 'aws-1': 1 } },
    [{ instanceType: 'other', pricePerHour: 1 }],
  ])
    expect((await restow('plan', SHOP, '--prices', file(misfit))).code).toBe(2);
});
