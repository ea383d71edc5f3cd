/** `npm run bench -- move-reasons [FIRST_SEED]`: the share of a report's CPU time that goes into the reasons for its moves. */
import { readFileSync } from 'node:fs';
import { embedded } from '../client/planner/embedded.ts';
import { textTable } from '../client/terminal/text-table.ts';
import { parseDocument } from '../src/input/documents.ts';
import type { Plan } from '../src/model/plan.ts';
import { type PlanRequest, readPlanRequest } from '../src/model/read-request.ts';
import { createReport } from '../src/planning/report/report.ts';
import { explainMoves } from '../src/reasons/moves/explain-moves.ts';
import { allFeatures } from '../test/generate/all-features.ts';
import { multiCloud } from '../test/generate/multi-cloud.ts';
import { roomRequest } from '../test/generate/room.ts';
import { clusterSnapshot } from './lib/cluster-snapshot.ts';

const firstSeed = Number(process.argv[2] ?? 5_000);
const seeds = (count: number): number[] => Array.from({ length: count }, (_, i) => firstSeed + i);
/** A lower limit than the default shortens the search, and so overstates the share. */
const SHORT = { workLimit: 300_000 };
/** One call is shorter than a tick of the CPU clock. */
const REPEATS = 20;

const FAMILIES: Record<string, object[]> = {
  Examples: ['hand/snapshot.json', 'shop/snapshot.json', 'multi-cloud/regions.yaml'].map((name) => ({
    snapshot: parseDocument(readFileSync(`examples/${name}`, 'utf8')),
  })),
  'Mixed features': seeds(20).map((seed) => allFeatures(seed, 'larger')),
  'Pending pods': seeds(20).map((seed) => roomRequest(seed)),
  'Several clouds': seeds(6).map((seed) => ({
    snapshot: multiCloud(seed),
    options: { communicationPrice: '0.001' },
  })),
  Rebalancing: seeds(3).map((seed) => ({
    snapshot: clusterSnapshot({ seed, nodes: 30, replicas: 400 }),
    options: { rebalance: true },
  })),
  Preferences: seeds(20)
    .map((seed) => allFeatures(seed + 100, 'larger'))
    .map(({ snapshot, options }) => ({ snapshot, options: { ...options, preferencePrice: 1 } })),
  '200 nodes': seeds(2).map((seed) => ({ snapshot: clusterSnapshot({ seed, nodes: 200, replicas: 3_000 }) })),
};

/** In milliseconds. */
async function cpuOf<Result>(work: () => Result | Promise<Result>): Promise<[Result, number]> {
  const before = process.threadCpuUsage();
  const result = await work();
  const { user, system } = process.threadCpuUsage(before);
  return [result, (user + system) / 1_000];
}

const solve = (request: PlanRequest): Promise<Plan> => embedded.plan(request);
const percent = (share: number): string => `${(100 * share).toFixed(2)} %`;
const rows = [
  ['Inputs', 'Plans', 'Moves', 'No gain', 'Unknown', 'Reports, ms', 'Reasons, ms', 'Share', 'Highest'],
];
for (const [family, bodies] of Object.entries(FAMILIES)) {
  const runs: { codes: string[]; whole: number; reasons: number }[] = [];
  for (const body of bodies) {
    const read = readPlanRequest(body);
    if ('errors' in read) continue;
    const request = { ...read, options: { ...read.options, ...SHORT } };
    const [{ plan }, whole] = await cpuOf(() => createReport(request, solve));
    const [[moves], repeated] = await cpuOf(() =>
      Array.from({ length: REPEATS }, () => explainMoves(request.snapshot, plan)),
    );
    const reasons = repeated / REPEATS;
    if (moves.length > 0) runs.push({ codes: moves.map(({ reasonCode }) => reasonCode), whole, reasons });
  }
  const codes = runs.flatMap((run) => run.codes);
  const total = (part: 'whole' | 'reasons'): number => runs.reduce((sum, run) => sum + run[part], 0);
  const counts = ['none', 'unknown'].map((code) => codes.filter((each) => each === code).length);
  rows.push([
    family,
    ...[runs.length, codes.length, ...counts].map(String),
    total('whole').toFixed(0),
    total('reasons').toFixed(1),
    percent(total('reasons') / total('whole')),
    percent(Math.max(...runs.map(({ whole, reasons }) => reasons / whole))),
  ]);
}
console.log(textTable(rows).join('\n'));
