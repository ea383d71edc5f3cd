/**
 * `npm run bench -- multi-cloud [FILE…] [--seed N] [--count N] [--baseline CHECKOUT [--limits N,N]] [--cpsat EFFORT]`:
 * default plans for small multi-cloud snapshots, which are generated unless files are given. `--baseline` adds another
 * checkout's plans, also at the work limits of `--limits`. `--cpsat` adds CP-SAT's, with so many of its deterministic
 * seconds. Fails if the checker refuses a plan, or if a bound exceeds one.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import * as restow from '../../client/library.ts';
import { defaultAlpha } from '../../src/model/options.ts';
import { ZONE } from '../../src/model/scheduling/pod-selection.ts';
import { sum } from '../../src/solver/core/sum.ts';
import { multiCloud } from '../../test/generate/multi-cloud.ts';
import { median, printRow, stopwatch } from '../fleets/measure.ts';
import { python } from '../lib/others/venv.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '55' },
    baseline: { type: 'string' },
    limits: { type: 'string' },
    cpsat: { type: 'string' },
  },
});
const limits = values.limits?.split(',').map(Number) ?? [];

interface Result {
  /** The objective, as the checker computes it. */
  readonly value: number;
  readonly bound: number;
  readonly seconds: number;
  readonly slots: restow.PlanClaim['slots'];
  /** The objective at each of the work limits. */
  readonly limited: readonly number[];
}

function checkedValue(snapshot: restow.Snapshot, { slots }: restow.PlanClaim): number {
  const { violations, recomputed } = restow.check(snapshot, { slots });
  assert.deepEqual(violations, []);
  return Number(recomputed.objective.levels[0].value);
}

async function ofRestow(library: typeof restow, snapshot: restow.Snapshot): Promise<Result> {
  const elapsed = stopwatch();
  const plan = await library.plan(snapshot);
  const seconds = elapsed();
  const value = checkedValue(snapshot, plan);
  const limited: number[] = [];
  for (const workLimit of limits) {
    // A limit only ends the same search, so nothing changes between two equal results, or after a proof.
    const isKnown = workLimit < plan.work ? limited.at(-1) === value : plan.status === 'optimal';
    limited.push(isKnown ? value : checkedValue(snapshot, await library.plan(snapshot, { workLimit })));
  }
  return { value, bound: Number(plan.objective.levels[0].bound), seconds, slots: plan.slots, limited };
}

/** As `cpsat.py` has it: traffic without a price is free, and `keepSpread` keeps replicas only on two nodes. */
function asModelled({ nodes, trafficPrices = [], ...rest }: restow.Snapshot): restow.Snapshot {
  return {
    ...rest,
    nodes: nodes.map((node) => ({ ...node, labels: { [ZONE]: 'all' } })),
    trafficPrices: trafficPrices.flatMap((price) => [
      price,
      { from: price.to, to: price.from, pricePerGB: 0 },
    ]),
  };
}

function ofCpSat(snapshot: restow.Snapshot): Result {
  const request = { snapshot, alpha: Number(defaultAlpha(snapshot)), effort: Number(values.cpsat) };
  const script = join(import.meta.dirname, 'cpsat.py');
  const output = execFileSync(python(), [script], { input: JSON.stringify(request), encoding: 'utf8' });
  const { slots, bound, seconds } = JSON.parse(output);
  return { value: checkedValue(snapshot, { slots }), bound, seconds, slots, limited: [] };
}

const solvers = new Map<string, (snapshot: restow.Snapshot) => Result | Promise<Result>>();
solvers.set('Restow', (snapshot) => ofRestow(restow, snapshot));
if (values.baseline) {
  const baseline = await import(pathToFileURL(resolve(values.baseline, 'client/library.ts')).href);
  solvers.set('Baseline', (snapshot) => ofRestow(baseline, snapshot));
}
if (values.cpsat) solvers.set('CP-SAT', ofCpSat);
const names = [...solvers.keys()];

const seeds = Array.from({ length: Number(values.count) }, (_, i) => Number(values.seed) + i);
const inputs: [string, restow.Snapshot][] =
  positionals.length > 0
    ? positionals.map((file) => [basename(file), JSON.parse(readFileSync(file, 'utf8'))])
    : seeds.map((seed) => [String(seed), asModelled(multiCloud(seed))]);

const percent = (share: number): string => `${(100 * share).toFixed(2)}%`;
const gapOf = ({ value, bound }: Result): number => 1 - bound / value;

// Two checkouts share the compiled code of HiGHS. Without this plan, the first would pay for both.
if (values.baseline) for (const solve of solvers.values().take(2)) await solve(multiCloud(0, 9));

/** [input][solver] */
const rows: Result[][] = [];
printRow('Input', 'Nodes', ...names.flatMap((name) => [name, 'Gap', 'CPU s']));
for (const [label, snapshot] of inputs) {
  const row: Result[] = [];
  for (const solve of solvers.values()) row.push(await solve(snapshot));
  const cells = row.flatMap((one) => [
    [one.value, ...one.limited].map((value) => value.toFixed(4)).join(' '),
    percent(gapOf(one)),
    one.seconds,
  ]);
  printRow(label, snapshot.nodes.length, ...cells);
  const best = Math.min(...row.flatMap(({ value, limited }) => [value, ...limited]));
  assert.ok(row[0].bound <= best, `${label}: the bound ${row[0].bound} exceeds a plan of ${best}`);
  rows.push(row);
}

console.log();
printRow(
  'Solver',
  'Within 0.2%',
  'Within 2%',
  'Median gap',
  'Worst gap',
  'Median CPU s',
  'Longest',
  'Total',
  'Fastest on',
  'Same moves as Restow',
);
for (const [at, name] of names.entries()) {
  const gaps = rows.map((row) => gapOf(row[at]));
  const times = rows.map((row) => row[at].seconds);
  printRow(
    name,
    ...[0.002, 0.02].map((most) => gaps.filter((gap) => gap <= most).length),
    ...[median(gaps), Math.max(...gaps)].map(percent),
    median(times),
    Math.max(...times),
    sum(times),
    rows.filter((row) => row.every(({ seconds }) => seconds >= row[at].seconds)).length,
    rows.filter((row) => isDeepStrictEqual(row[0].slots, row[at].slots)).length,
  );
}

console.log();
printRow("Restow's objective beside", 'Work limit', 'Over 0.5% better', 'Over 0.5% worse', 'Best', 'Worst');
for (const [at, name] of names.entries().drop(1))
  for (const [i, limit] of ['default', ...limits.slice(0, rows[0][at].limited.length)].entries()) {
    const valueAt = ({ value, limited }: Result): number => [value, ...limited][i];
    const changes = rows.map((row) => valueAt(row[0]) / valueAt(row[at]) - 1);
    printRow(
      name,
      limit,
      ...[-1, 1].map((sign) => changes.filter((change) => sign * change > 0.005).length),
      ...[Math.min(...changes), Math.max(...changes)].map(percent),
    );
  }
