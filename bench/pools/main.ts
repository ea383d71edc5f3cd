/**
 * `npm run bench -- pools [SET…] [--seed N] [--count N] [--baseline CHECKOUT]`: gains and work units of default plans.
 * The set `several` has clusters of two to six pools, and a plain drain goes on from each plan. `expensive` plans fleets
 * alone and beside expensive pools that can save nothing. `ordinary`, `paper` and `multi-cloud` have one pool, and show
 * what the search costs elsewhere. `large` plans 2,000 nodes beside expensive pools.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import * as restow from '../../client/library.ts';
import type { Options } from '../../src/model/options.ts';
import { sum } from '../../src/solver/core/sum.ts';
import { besideDearPools } from '../../test/generate/dear-pools.ts';
import { catalogOf, drawFleet, fleetSnapshot, machineTypes } from '../../test/generate/fleet.ts';
import { multiCloud } from '../../test/generate/multi-cloud.ts';
import { poolCluster } from '../../test/generate/pools.ts';
import { ASKED, LARGE, paperInstance, SMALL } from '../exact/instance.ts';
import { median, printRow } from '../fleets/measure.ts';
import { codeDigest, ownDigest } from '../lib/code-digest.ts';
import { storedResult } from '../lib/stored-result.ts';
import { afterPlainDrain } from './plain-drain.ts';

const SIZES = [12, 18, 24, 32, 45, 60, 90];
const HOURS = 730;
const RESERVE = { rollouts: true, nodeLoss: true };
/** A smaller change of one gain counts as none. */
const NOISE = 0.02;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '20' },
    baseline: { type: 'string' },
  },
});
const seeds = Array.from({ length: Number(values.count) }, (_, i) => Number(values.seed) + i);
const baseline: typeof restow | undefined = values.baseline
  ? await import(pathToFileURL(resolve(values.baseline, 'client/library.ts')).href)
  : undefined;
const baselineDigest = values.baseline && codeDigest(values.baseline);

interface Request {
  readonly snapshot: restow.Snapshot;
  readonly options: Options;
  /** Whether a plain drain goes on from the plan. */
  readonly isDrained?: boolean;
}

interface Result {
  /** Per month. The gain is the saving less the price of the moves. */
  readonly saving: number;
  readonly gain: number;
  /** What a plain drain adds to the gain. */
  readonly drained: number;
  readonly moves: number;
  readonly work: number;
}

/** Every third fleet has a catalogue. */
function fleetRequest(seed: number, nodes = SIZES[seed % SIZES.length]): Request {
  const openable = seed % 3 === 0 ? catalogOf(machineTypes(2), nodes) : undefined;
  return {
    snapshot: fleetSnapshot(drawFleet(nodes, seed, { hasRules: true })),
    options: { reserve: RESERVE, ...(openable && { openable }) },
  };
}

/** The fleet as a plan on its own nodes leaves it. Both checkouts get the same one. */
async function packed({ snapshot, options }: Request): Promise<Request> {
  const { slots, reserve } = await (baseline ?? restow).plan(snapshot, { reserve: options.reserve });
  const targets = new Map(slots.flatMap(({ moves }) => moves.map(({ replica, to }) => [replica, to])));
  const workloads = snapshot.workloads.map((workload) => {
    assert.ok(Array.isArray(workload.replicas));
    const replicas = workload.replicas.map(({ name, node }) => ({
      name,
      node: targets.get(String(name)) ?? node,
    }));
    return { ...workload, replicas };
  });
  const staying = new Set(
    [...workloads.flatMap(({ replicas }) => replicas), ...(reserve?.nodes ?? [])].map(({ node }) => node),
  );
  const nodes = snapshot.nodes.filter(({ name }) => staying.has(name));
  return { snapshot: { ...snapshot, nodes, workloads }, options };
}

/** This checkout's result, then the baseline's. */
async function results(label: string, request: Request, libraries = [restow, baseline]): Promise<Result[]> {
  const all: Result[] = [];
  for (const library of libraries.filter((each) => each !== undefined)) {
    const play = async (): Promise<Result> => {
      const { snapshot, options, isDrained } = request;
      const plan = await library.plan(snapshot, options);
      const { bill, objective, work, warnings } = plan;
      // `cost.before` leaves out the empty nodes that a plan does not keep, so it differs from plan to plan.
      const before = Number((bill?.whole ?? bill)?.before);
      assert.ok(!warnings.some(({ code }) => code === 'engine-failed'), `${label}: a bound was false`);
      const value = Number(objective.levels[0].value);
      return {
        saving: HOURS * (before - Number(bill?.after)),
        gain: HOURS * (before - value),
        drained: isDrained ? HOURS * (value - afterPlainDrain(snapshot, options, plan).value) : 0,
        moves: objective.moves,
        work,
      };
    };
    const input = createHash('sha256').update(JSON.stringify(request)).digest('hex').slice(0, 16);
    const digest = library === restow ? ownDigest() : baselineDigest;
    all.push(await storedResult(join('.tmp', 'pools'), { input }, play, digest));
  }
  return all;
}

const cellsOf = ({ gain, moves, work }: Result): number[] => [Math.round(gain), moves, work / 1e6];
const HEADINGS = ['Gain', 'Moves', 'Work (millions)', ...(baseline ? ['Baseline', 'Moves', 'Work'] : [])];
const CHECKOUTS = ['This', 'Baseline'];

/** @param rows each request's results */
function printTotals(rows: readonly Result[][]): void {
  const total = (at: number, key: keyof Result): number => sum(rows.map((row) => row[at][key]));
  printRow(
    'Sum',
    ...rows[0].flatMap((_, at) => [
      Math.round(total(at, 'gain')),
      total(at, 'moves'),
      total(at, 'work') / 1e6,
    ]),
  );
  if (!baseline) return;
  const ratios = rows.filter(([, other]) => other.gain > 0).map(([own, other]) => own.gain / other.gain);
  printRow('Gain / baseline', 'Work / baseline', 'Gain more', 'Gain less', 'Least gain / baseline');
  printRow(
    (total(0, 'gain') / total(1, 'gain')).toFixed(4),
    (total(0, 'work') / total(1, 'work')).toFixed(4),
    rows.filter(([own, other]) => own.gain > (1 + NOISE) * other.gain).length,
    ratios.filter((ratio) => ratio < 1 - NOISE).length,
    Math.min(...ratios).toFixed(4),
  );
}

async function compare(
  title: string,
  requestOf: (seed: number) => Request | Promise<Request>,
): Promise<Result[][]> {
  printRow(title, 'Nodes', ...HEADINGS);
  const rows: Result[][] = [];
  for (const seed of seeds) {
    const request = await requestOf(seed);
    const row = await results(`${title} ${seed}`, request);
    printRow(seed, request.snapshot.nodes.length, ...row.flatMap(cellsOf));
    rows.push(row);
  }
  printTotals(rows);
  return rows;
}

const SETS: Record<string, () => Promise<unknown>> = {
  async several() {
    const rows = await compare('Cluster', (seed) => ({
      snapshot: poolCluster(seed),
      options: { reserve: RESERVE },
      isDrained: true,
    }));
    printRow('Checkout', 'Saving', 'Plans that a plain drain improves', 'Seeds, and what it adds');
    for (const at of rows[0].keys()) {
      const own = rows.map((row) => row[at]);
      const improved = own.flatMap(({ gain, drained }, i) =>
        drained > 0 ? [`${seeds[i]}: ${Math.round(drained)} to ${Math.round(gain)}`] : [],
      );
      printRow(
        CHECKOUTS[at],
        Math.round(sum(own.map(({ saving }) => saving))),
        improved.length,
        improved.join(', '),
      );
    }
  },
  async expensive() {
    printRow('Fleet', 'Nodes', 'Gain alone', ...HEADINGS);
    const rows: { alone: Result; beside: Result[] }[] = [];
    for (const seed of seeds) {
      const { snapshot, options } = fleetRequest(seed);
      const [alone] = await results(`alone ${seed}`, { snapshot, options }, [restow]);
      const beside = await results(`beside ${seed}`, { snapshot: besideDearPools(snapshot, seed), options });
      printRow(seed, snapshot.nodes.length, Math.round(alone.gain), ...beside.flatMap(cellsOf));
      rows.push({ alone, beside });
    }
    printTotals(rows.map(({ beside }) => beside));
    printRow('Checkout', 'Median % kept', 'Least % kept', 'Work (millions)');
    for (const at of rows[0].beside.keys()) {
      const kept = rows.map(({ alone, beside }) =>
        alone.gain > 0 ? (100 * beside[at].gain) / alone.gain : 100,
      );
      const work = sum(rows.map(({ beside }) => beside[at].work)) / 1e6;
      printRow(CHECKOUTS[at], median(kept), Math.min(...kept), work);
    }
  },
  ordinary: () =>
    compare('Fleet', (seed) => (seed % 4 === 1 ? packed(fleetRequest(seed)) : fleetRequest(seed))),
  paper: () =>
    compare('Instance', (seed) => ({
      snapshot: paperInstance(seed % 2 ? SMALL : LARGE, 2 + ((seed >> 1) % 4), seed).snapshot,
      options: ASKED,
    })),
  'multi-cloud': () => compare('Snapshot', (seed) => ({ snapshot: multiCloud(seed), options: {} })),
  async large() {
    const { snapshot, options } = fleetRequest(seeds[0], 2000);
    const request = { snapshot: besideDearPools(snapshot, seeds[0]), options };
    const { bill, work } = await restow.plan(request.snapshot, request.options);
    printRow('Nodes', 'Saving', 'Work (millions)', 'Peak memory (MiB)');
    const memory = Math.round(process.resourceUsage().maxRSS / 1024);
    printRow(request.snapshot.nodes.length, Math.round(HOURS * Number(bill?.saved)), work / 1e6, memory);
  },
};

for (const name of positionals.length > 0
  ? positionals
  : ['several', 'expensive', 'ordinary', 'paper', 'multi-cloud']) {
  assert.ok(name in SETS, `The sets are ${Object.keys(SETS).join(', ')}`);
  await SETS[name]();
  console.log();
}
