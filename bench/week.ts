/** `npm run bench -- week`: automatic mode beside the real Karpenter, under daily churn. See bench/results/karpenter.md. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { readFlags } from '../client/terminal/flags.ts';
import { drawCluster } from './karpenter/clusters.ts';
import { drawBursts } from './week/events.ts';
import { type Played, play, SIDES, type Side, type Week } from './week/play.ts';
import { type Row, weekPlot, weekTable } from './week/report.ts';

const { values } = readFlags(process.argv.slice(2), {
  nodes: { type: 'string', default: '15,20,25,30,60' },
  days: { type: 'string', default: '7' },
  seed: { type: 'string', default: '9000' },
  sides: { type: 'string', default: SIDES.join() },
  set: { type: 'string' },
  results: { type: 'string', default: join(homedir(), '.cache/restow/week') },
  plot: { type: 'string' },
});
mkdirSync(values.results, { recursive: true });
const days = Number(values.days);

/** Reads a finished run from disk, or plays it. @returns undefined for a side that `--sides` leaves out */
async function resultOf(week: Week, side: Side): Promise<Played | undefined> {
  const settings = side === 'restow' ? values.set : undefined;
  const parts = [
    values.seed,
    week.start.nodes.length,
    days,
    side,
    ...(settings ? [encodeURIComponent(settings)] : []),
  ];
  const name = join(values.results, parts.join('-'));
  if (existsSync(`${name}.json`)) return JSON.parse(readFileSync(`${name}.json`, 'utf8'));
  if (!values.sides.split(',').includes(side)) return undefined;
  const played = await play(week, side, `${name}.log`, settings);
  writeFileSync(`${name}.json`, JSON.stringify(played));
  return played;
}

const rows: Row[] = [];
for (const nodes of values.nodes.split(',').map(Number)) {
  const seed = Number(values.seed) + nodes;
  const start = drawCluster(seed, nodes);
  const week = { start, bursts: drawBursts(start, seed, days), hours: 24 * days };
  const [restow, karpenter] = [await resultOf(week, 'restow'), await resultOf(week, 'karpenter')];
  if (karpenter && restow) rows.push({ week, karpenter, restow });
}
if (rows.length > 0) console.log(weekTable(rows));
if (values.plot !== undefined) writeFileSync(values.plot, await weekPlot(rows));
