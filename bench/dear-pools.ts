/**
 * `npm run bench -- dear-pools [SET…] [--seed N] [--count N] [--baseline CHECKOUT]`: savings and work units of default
 * plans. The set `dear` plans fleets alone and beside dear pools that can save nothing. `ordinary` and `multi-cloud`
 * have no such pools, and show what the search costs elsewhere. `large` plans 2,000 nodes beside dear pools.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import * as restow from '../client/library.ts';
import type { Options } from '../src/model/options.ts';
import { sum } from '../src/solver/sum.ts';
import { besideDearPools } from '../test/generate/dear-pools.ts';
import { catalogOf, drawFleet, fleetSnapshot, machineTypes } from '../test/generate/fleet.ts';
import { multiCloud } from '../test/generate/multi-cloud.ts';
import { codeDigest, ownDigest } from './code-digest.ts';
import { median, printRow } from './fleets/measure.ts';
import { storedResult } from './stored-result.ts';

const SIZES = [12, 18, 24, 32, 45, 60, 90];
const HOURS = 730;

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
}

interface Result {
  /** Per month. */
  readonly saving: number;
  readonly moves: number;
  readonly work: number;
}

/** Every third fleet has a catalogue. */
function fleetRequest(seed: number, nodes = SIZES[seed % SIZES.length]): Request {
  const openable = seed % 3 === 0 ? catalogOf(machineTypes(2), nodes) : undefined;
  return {
    snapshot: fleetSnapshot(drawFleet(nodes, seed, { hasRules: true })),
    options: { reserve: { rollouts: true, nodeLoss: true }, ...(openable && { openable }) },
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
      const { bill, objective, work, warnings } = await library.plan(request.snapshot, request.options);
      assert.ok(!warnings.some(({ code }) => code === 'engine-failed'), `${label}: a bound was false`);
      return { saving: HOURS * Number(bill?.saved), moves: objective.moves, work };
    };
    const input = createHash('sha256').update(JSON.stringify(request)).digest('hex').slice(0, 16);
    const digest = library === restow ? ownDigest() : baselineDigest;
    all.push(await storedResult(join('.tmp', 'dear-pools'), { input }, play, digest));
  }
  return all;
}

const cellsOf = ({ saving, moves, work }: Result): number[] => [Math.round(saving), moves, work / 1e6];
const HEADINGS = ['Saving', 'Moves', 'Work (millions)', ...(baseline ? ['Baseline', 'Moves', 'Work'] : [])];

async function compare(
  title: string,
  requestOf: (seed: number) => Request | Promise<Request>,
): Promise<void> {
  printRow(title, ...HEADINGS);
  const rows: number[][] = [];
  for (const seed of seeds) {
    const row = (await results(`${title} ${seed}`, await requestOf(seed))).flatMap(cellsOf);
    printRow(seed, ...row);
    rows.push(row);
  }
  printRow('Sum', ...rows[0].map((_, column) => sum(rows.map((row) => row[column]))));
}

const SETS: Record<string, () => Promise<void>> = {
  async dear() {
    printRow('Fleet', 'Nodes', 'Saving alone', ...HEADINGS);
    const rows: { alone: Result; beside: Result[] }[] = [];
    for (const seed of seeds) {
      const { snapshot, options } = fleetRequest(seed);
      const [alone] = await results(`alone ${seed}`, { snapshot, options }, [restow]);
      const beside = await results(`beside ${seed}`, { snapshot: besideDearPools(snapshot, seed), options });
      printRow(seed, snapshot.nodes.length, Math.round(alone.saving), ...beside.flatMap(cellsOf));
      rows.push({ alone, beside });
    }
    printRow('Checkout', 'Median % kept', 'Least % kept', 'Work (millions)');
    for (const at of rows[0].beside.keys()) {
      const kept = rows.map(({ alone, beside }) =>
        alone.saving > 0 ? (100 * beside[at].saving) / alone.saving : 100,
      );
      const work = sum(rows.map(({ beside }) => beside[at].work)) / 1e6;
      printRow(['This', 'Baseline'][at], median(kept), Math.min(...kept), work);
    }
  },
  ordinary: () =>
    compare('Fleet', (seed) => (seed % 4 === 1 ? packed(fleetRequest(seed)) : fleetRequest(seed))),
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

for (const name of positionals.length > 0 ? positionals : ['dear', 'ordinary', 'multi-cloud']) {
  assert.ok(name in SETS, `The sets are ${Object.keys(SETS).join(', ')}`);
  await SETS[name]();
  console.log();
}
