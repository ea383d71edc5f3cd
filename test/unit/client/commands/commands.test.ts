import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { run } from '../../../../client/run.ts';
import { Plan } from '../../../../src/model/plan.ts';

const example = join(import.meta.dirname, '../../../../examples/cluster');
const source = ['--objects', join(example, 'objects.json'), '--prices', join(example, 'prices.json')];
let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'restow-client-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a command, and captures its output streams. */
async function restow(...argv: string[]) {
  const said = { out: '', err: '' };
  const code = await run(argv, {
    out(text) {
      said.out += text;
    },
    say(line) {
      said.err += `${line}\n`;
    },
    confirm: async () => false,
    env: {},
  });
  return { code, ...said };
}

function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

const HEURISTIC = ['--strategy', 'heuristic', '--reserve', 'none'];

describe('a dump in place of a cluster', () => {
  test('gives a plan that passes the check, unless it is altered', async () => {
    const planned = await restow('plan', ...source, ...HEURISTIC, '-o', 'json');
    expect(planned.code).toBe(0);
    const plan = Plan.parse(JSON.parse(planned.out));
    expect(plan.slots.length).toBeGreaterThan(0);
    const checked = await restow('check', file('plan.json', planned.out), ...source);
    expect(checked).toMatchObject({ code: 0, out: `The plan holds: ${plan.slots.length} slots\n` });

    const [slot, ...rest] = plan.slots;
    const [move, ...others] = slot.moves;
    const wrong = {
      ...plan,
      slots: [{ ...slot, moves: [{ ...move, replica: 'gone' }, ...others] }, ...rest],
    };
    const broken = await restow('check', file('wrong.json', JSON.stringify(wrong)), ...source);
    expect(broken.code).toBe(1);
    expect(broken.out).toContain('gone');
  });

  test('gives the same snapshot as JSON and as YAML', async () => {
    const dump = join(example, '../gpu/dump.json');
    const json = await restow('snapshot', dump, '-o', 'json');
    const yaml = await restow('snapshot', dump, '-o', 'yaml');
    expect(parse(yaml.out)).toEqual(JSON.parse(json.out));
  });

  test('moves nothing outside the namespace that is named', async () => {
    const { out } = await restow('plan', ...source, '-n', 'shop', ...HEURISTIC, '-o', 'json');
    const moves = Plan.parse(JSON.parse(out)).slots.flatMap(({ moves }) => moves);
    expect(moves.length).toBeGreaterThan(0);
    expect(moves.filter(({ workload }) => !workload.startsWith('shop/'))).toEqual([]);
  });
});

test.each(['shop/snapshot.json', 'bill/dump.json'])(
  'check fails on %s if the plan no longer empties its nodes',
  async (name) => {
    const input = join(example, '..', name);
    const { out } = await restow('plan', input, ...HEURISTIC, '-o', 'json');
    expect(await restow('check', file('whole.json', out), input)).toMatchObject({ code: 0 });

    const plan = Plan.parse(JSON.parse(out));
    const [{ from }] = plan.slots[0].moves.splice(0, 1);
    expect(await restow('check', file('short.json', JSON.stringify(plan)), input)).toMatchObject({
      code: 1,
      out: expect.stringContaining(`Pods that the plan does not move run on ${from}.`),
    });
  },
);

test.each([
  [['plan', '--nonsense'], 2, 'Unknown option'],
  [['nonsense'], 2, 'unknown command "nonsense"'],
  [['plan', ...source, '-o', 'xml'], 2, '--output must be json, yaml or table, not xml'],
  [['plan', ...source, '--max-slots', 'few'], 2, '--max-slots must be a non-negative integer'],
  [['plan', ...source, '--exclude-nodes', 'none-such'], 2, 'none-such'],
  [['plan', ...source, '-n', 'none-such'], 1, 'no workloads found in namespace none-such'],
  [['check', ...source], 2, 'expected exactly one PLAN'],
  [['plan', '--objects', join(example, 'none-such.json')], 2, 'no such file'],
])('%j ends with %i and says why', async (argv, code, why) => {
  const ended = await restow(...argv);
  expect(ended).toMatchObject({ code, out: '' });
  expect(ended.err).toContain(why);
});

test('every error of a price file is named at once', async () => {
  const prices = file('prices.yaml', '- instanceType: m5.large\n- {instanceType: 7, pricePerHour: cheap}\n');
  const { code, err } = await restow('plan', '--objects', join(example, 'objects.json'), '--prices', prices);
  expect(code).toBe(2);
  expect(err).toMatch(/\/prices\/0.*missing[\s\S]*\/prices\/1\/instanceType[\s\S]*\/prices\/1\/pricePerHour/);
});

test("every command's help lists its flags", async () => {
  const { out } = await restow('--help');
  const names = [...out.matchAll(/^ {2}([a-z]+) {2,}/gm)].map(([, name]) => name);
  expect(names).toContain('plan');
  for (const name of names) {
    const { code, out: help } = await restow(name, '--help');
    expect({ name, code, help }).toMatchObject({
      code: 0,
      help: expect.stringMatching(`^(kubectl )?restow ${name}\\b`),
    });
  }
});

test.each([
  [['ver'], 'verify\tCompare an applied plan with the current nodes and bill\n:4\n'],
  [['plan', '--strat'], '--strategy\n:4\n'],
  [['plan', '-o', 'js'], 'json\n:4\n'],
  [['plan', '--output=y'], 'yaml\n:4\n'],
  // A file, as after a flag that takes one.
  [['apply', ''], ':0\n'],
  [['plan', '--prices', 'p'], ':0\n'],
])('%j is completed', async (words, completed) => {
  expect(await restow('__complete', ...words)).toMatchObject({ code: 0, out: completed });
});
