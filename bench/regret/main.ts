/**
 * `npm run bench -- regret [FAMILY…] [--seed N] [--count N] [--work-limit N] [--checkout FOLDER] [--rival]`: how far
 * default plans are from the best known ones. Every better plan, also the rival's or that of another checkout, replaces
 * the value in `regret/best-known.json`.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import * as restow from '../../client/library.ts';
import { withDefaults } from '../../src/model/request/defaults.ts';
import { sum } from '../../src/solver/core/sum.ts';
import { prepare } from '../../src/solver/prepare.ts';
import { strandingShares } from '../../src/solver/reserve/stranding.ts';
import { printRow } from '../fleets/measure.ts';
import { codeDigest, ownDigest } from '../lib/code-digest.ts';
import { storedResult } from '../lib/stored-result.ts';
import { FAMILIES, type Family } from './families.ts';

const HOURS = 730;
/** In percent. The page counts the plans with a larger regret. */
const NOTICEABLE = 2;
/** Objectives are printed with nine decimals at most, so a smaller difference is a rounding error. */
const TOLERANCE = 1e-8;
const BEST_KNOWN = join(import.meta.dirname, 'best-known.json');

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '15001' },
    count: { type: 'string' },
    'work-limit': { type: 'string' },
    checkout: { type: 'string' },
    rival: { type: 'boolean', default: false },
  },
});
const planner: typeof restow = values.checkout
  ? await import(pathToFileURL(resolve(values.checkout, 'client/library.ts')).href)
  : restow;
const digest = values.checkout ? codeDigest(values.checkout) : ownDigest();
const limit = values['work-limit'] ? { workLimit: Number(values['work-limit']) } : {};

/** Amounts are per hour. */
interface Result {
  /** Today's whole bill, with the empty nodes that a plan may keep. */
  readonly before: number;
  readonly value: number;
  readonly bound: number;
  readonly rival?: number;
  readonly work: number;
  /** The share of node losses that strand a pod, with pods in random order. */
  readonly stranding: { before: number; after: number };
}

async function resultOf(family: Family, seed: number): Promise<Result> {
  const request = family.requestOf(seed);
  const { snapshot, options } = request;
  const plan = await planner.plan(snapshot, { ...options, ...limit });
  assert.ok(restow.check(snapshot, plan).valid, `${seed}: the plan is invalid`);
  assert.ok(!plan.warnings.some(({ code }) => code === 'engine-failed'), `${seed}: a bound was false`);
  const [{ value, bound }] = plan.objective.levels;
  const { problem } = await prepare(snapshot, withDefaults(snapshot, options), 'bench');
  return {
    before: Number((plan.bill?.whole ?? plan.bill)?.before),
    value: Number(value),
    bound: Number(bound),
    ...(values.rival && family.rival && { rival: family.rival(request, plan) }),
    work: plan.work,
    stranding: strandingShares(problem, plan),
  };
}

/** The least objective that any run has seen for the seed. */
function bestKnown(name: string, seed: number, { value, rival = value }: Result): number {
  const known: Record<string, Record<number, number>> = JSON.parse(readFileSync(BEST_KNOWN, 'utf8'));
  const stored = known[name]?.[seed] ?? Infinity;
  const found = Number(Math.min(value, rival).toFixed(9));
  if (found >= stored) return stored;
  known[name] = { ...known[name], [seed]: found };
  writeFileSync(BEST_KNOWN, `${JSON.stringify(known, undefined, 2)}\n`);
  return found;
}

async function measure(name: string, family: Family): Promise<void> {
  printRow(name, 'Gain', 'Best known', 'Regret %', 'Stated gap', 'Work (millions)', 'Rival');
  const rows: (Result & { best: number; regret: number })[] = [];
  for (let at = 0; at < Number(values.count ?? family.count); at++) {
    const seed = Number(values.seed) + at;
    const scenario = { name, seed, rival: values.rival, ...limit };
    const result = await storedResult(join('.tmp', 'regret'), scenario, () => resultOf(family, seed), digest);
    const { before, value, bound, work, rival } = result;
    const best = bestKnown(name, seed, result);
    assert.ok(bound <= best + TOLERANCE, `${name} ${seed}: a known plan refutes the bound`);
    const regret =
      value - best < TOLERANCE ? 0 : (100 * (value - best)) / (family.isByObjective ? best : before - best);
    const monthly = [before - value, before - best, value - bound].map((amount) =>
      Math.round(HOURS * amount),
    );
    const rivalGain = rival === undefined ? '' : Math.round(HOURS * (before - rival));
    printRow(seed, monthly[0], monthly[1], regret, monthly[2], work / 1e6, rivalGain);
    rows.push({ ...result, best, regret });
  }
  const total = (of: (row: (typeof rows)[number]) => number): number => sum(rows.map(of));
  printRow(
    'Gain',
    'Missed',
    'Mean regret %',
    `Over ${NOTICEABLE} %`,
    'Worst %',
    'Mean work',
    'Most work',
    'Stranding %',
    'Rival wins',
  );
  printRow(
    Math.round(HOURS * total(({ before, value }) => before - value)),
    Math.round(HOURS * total(({ value, best }) => value - best)),
    total(({ regret }) => regret) / rows.length,
    `${total(({ regret }) => Number(regret > NOTICEABLE))} of ${rows.length}`,
    Math.max(...rows.map(({ regret }) => regret)),
    total(({ work }) => work) / rows.length / 1e6,
    Math.max(...rows.map(({ work }) => work)) / 1e6,
    (['before', 'after'] as const)
      .map((when) => ((100 * total(({ stranding }) => stranding[when])) / rows.length).toFixed(1))
      .join(' to '),
    values.rival && family.rival
      ? total(({ value, rival = value }) => Number(rival < value - TOLERANCE))
      : '',
  );
}

for (const name of positionals.length > 0 ? positionals : Object.keys(FAMILIES)) {
  assert.ok(name in FAMILIES, `The families are ${Object.keys(FAMILIES).join(', ')}`);
  await measure(name, FAMILIES[name]);
  console.log();
}
