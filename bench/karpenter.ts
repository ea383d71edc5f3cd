/** `npm run bench:karpenter`: Restow beside the real Karpenter. See bench/results/karpenter.md. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readFlags } from '../client/terminal/flags.ts';
import type { Snapshot } from '../src/model/snapshot.ts';
import { drawCluster } from './karpenter/clusters.ts';
import { type Measured, measure } from './karpenter/measure.ts';
import { ARMS, type Arm, comparisonPlot, comparisonTable } from './karpenter/report.ts';

const PLAN_FLAGS: Partial<Record<Arm, readonly string[]>> = {
  restow: [],
  price: ['--lexicographic'],
  after: [],
};

const { values } = readFlags(process.argv.slice(2), {
  nodes: { type: 'string', default: '15,20,25,30,40,50,60,80,100,120' },
  seed: { type: 'string', default: '7000' },
  arms: { type: 'string', default: Object.keys(ARMS).join() },
  parallel: { type: 'string', default: '1' },
  results: { type: 'string' },
  plot: { type: 'string' },
});
const folder = values.results ?? mkdtempSync(join(tmpdir(), 'restow-karpenter-'));
mkdirSync(folder, { recursive: true });
const starts = values.nodes
  .split(',')
  .map((size) => drawCluster(Number(values.seed) + Number(size), Number(size)));
const arms = Object.keys(ARMS) as Arm[];

function fileOf({ nodes }: Snapshot, arm: Arm): string {
  return join(folder, `${values.seed}-${nodes.length}-${arm}.json`);
}

function stored(start: Snapshot, arm: Arm): Measured | undefined {
  return existsSync(fileOf(start, arm)) ? JSON.parse(readFileSync(fileOf(start, arm), 'utf8')) : undefined;
}

const queue = starts.values();
async function work(): Promise<void> {
  for (const start of queue)
    for (const arm of arms.filter((each) => values.arms.split(',').includes(each))) {
      const from = arm === 'after' ? stored(start, 'karpenter')?.end : start;
      if (from === undefined || stored(start, arm) !== undefined) continue;
      try {
        writeFileSync(fileOf(start, arm), JSON.stringify(await measure(from, PLAN_FLAGS[arm])));
      } catch (error) {
        console.error(`${start.nodes.length} nodes, ${arm}:`, error);
        process.exitCode = 1;
      }
    }
}
await Promise.all(Array.from({ length: Number(values.parallel) }, work));
const rows = starts.map((start) => ({ start, results: arms.map((arm) => stored(start, arm)) }));
console.log(comparisonTable(rows));
if (values.plot !== undefined) writeFileSync(values.plot, await comparisonPlot(rows));
