/** `npm run bench -- week`: automatic mode beside the real Karpenter, under daily churn. See bench/results/karpenter.md. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { readFlags, UsageError } from '../client/terminal/flags.ts';
import { drawCluster } from './week/cluster.ts';
import { drawBursts } from './week/events.ts';
import { type Played, play, SIDES, type Side, type Week } from './week/play.ts';
import { type Row, weekPlot, weekTable } from './week/report.ts';

const { values } = readFlags(process.argv.slice(2), {
  // Each cluster as NODES, or NODES:PERCENT with the share of stateful replicas.
  nodes: { type: 'string', default: '15:25,17:0,20:10,24:25,30:0,40:10' },
  days: { type: 'string', default: '2' },
  seed: { type: 'string', default: '63000' },
  sides: { type: 'string', default: 'karpenter,at-once' },
  set: { type: 'string' },
  results: { type: 'string', default: join(homedir(), '.cache/restow/week') },
  plot: { type: 'string' },
});
mkdirSync(values.results, { recursive: true });
const days = Number(values.days);
const sides = SIDES.filter((side) => values.sides.split(',').includes(side));
if (sides.length < values.sides.split(',').length) throw new UsageError(`--sides takes ${SIDES.join()}`);

/** Plays the sides that have no result on disk. They run together and start each burst together, so they share the load. */
async function resultsOf(week: Week, cluster: string): Promise<Map<Side, Played>> {
  const settingsOf = (side: Side) => (side === 'karpenter' ? undefined : values.set);
  const nameOf = (side: Side, length = days) =>
    join(
      values.results,
      [values.seed, cluster, length, side, settingsOf(side) ?? []].flat().map(encodeURIComponent).join('-'),
    );
  const isDone = (side: Side) => existsSync(`${nameOf(side)}.json`);
  const open = sides.filter((side) => !isDone(side));
  const waiting: (() => void)[] = [];
  const meet = () =>
    new Promise<void>((resolve) => {
      if (waiting.push(resolve) === open.length) for (const release of waiting.splice(0)) release();
    });
  await Promise.all(
    open.map((side) =>
      play(week, side, {
        name: nameOf(side),
        settings: settingsOf(side),
        meet,
        save: (played) =>
          writeFileSync(`${nameOf(side, Math.min(days, played.hours / 24))}.json`, JSON.stringify(played)),
      }),
    ),
  );
  return new Map(
    SIDES.filter(isDone).map((side) => [side, JSON.parse(readFileSync(`${nameOf(side)}.json`, 'utf8'))]),
  );
}

const rows: Row[] = [];
for (const cluster of values.nodes.split(',')) {
  const [nodes, stateful = 0] = cluster.split(':').map(Number);
  const seed = Number(values.seed) + nodes;
  const start = drawCluster(seed, nodes, stateful);
  // Without a day there is no burst, and the tools only come to rest.
  const week = { start, bursts: drawBursts(start, seed, days), hours: 24 * Math.max(1, days) };
  const results = await resultsOf(week, `${nodes}-${stateful}`);
  const karpenter = results.get('karpenter');
  const restow = results.get(sides.findLast((side) => side !== 'karpenter') ?? 'restow');
  if (karpenter && restow) rows.push({ week, karpenter, restow });
}
if (rows.length > 0) console.log(weekTable(rows));
if (values.plot !== undefined) writeFileSync(values.plot, await weekPlot(rows));
