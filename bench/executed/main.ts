import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readFlags } from '../../client/terminal/flags.ts';
import { install } from '../../test/suites/cluster/runs/run.ts';
import { startCluster } from '../../test/suites/cluster/start.ts';
import { ownDigest } from '../lib/code-digest.ts';
import { configuration, type Size, seedsOf } from '../paper/configurations.ts';
import { measure, type Scheme } from '../paper/measure.ts';
import { draw } from '../paper/plot.ts';
import { ALPHA, GROUPS } from '../paper/runs.ts';
import { seriesOf } from '../paper/series.ts';
import { modelTableOf, panelsOf, type Row, tableOf } from './report.ts';
import { execute } from './run.ts';
import { PROFILE } from './scheduler.ts';

/**
 * The paper's schemes carried out on a real control plane: `npm run bench:executed`. Each configuration of `bench:paper` is brought to life, and
 * changed by `kubectl restow apply` (optimal, heuristic) or by rollouts that kube-scheduler places (RC, RU).
 *
 *   npm run bench -- executed [--seeds 10] [--series NAME | --commit HASH] [--groups 32x10:2,32x10:5] [--schemes RC,RU] [--runs FILE] [--plots DIR] [--json]
 *
 * --groups: sizes and numbers of locations. --runs: what has been measured is added there, line by line, and the same code does not measure it again.
 * --plots: writes the plots into that folder.
 */
const { values } = readFlags(process.argv.slice(2), {
  seeds: { type: 'string', default: '10' },
  series: { type: 'string' },
  commit: { type: 'string', default: 'HEAD' },
  groups: { type: 'string', default: '32x10:2,32x10:5' },
  schemes: { type: 'string', default: 'optimal,heuristic,RC,RU' },
  runs: { type: 'string' },
  plots: { type: 'string' },
  json: { type: 'boolean', default: false },
});
/** As in the paper, which has no optimum in the large scenario. */
const SCHEMES: Readonly<Record<Size, readonly Scheme[]>> = {
  '32x10': ['optimal', 'heuristic', 'RC', 'RU'],
  '100x27': ['heuristic', 'RC', 'RU'],
};

const MODEL_WORK = 20_000_000;

const commit = seriesOf(values);
const wanted = values.groups.split(',');
const jobs = Array.from({ length: Number(values.seeds) }, (_, i) => i).flatMap((i) =>
  GROUPS.filter(([size, locations]) => wanted.includes(`${size}:${locations}`)).flatMap(([size, locations]) =>
    SCHEMES[size]
      .filter((scheme) => values.schemes.split(',').includes(scheme))
      .map((scheme) => ({
        size,
        locations,
        scheme,
        seed: seedsOf(commit, size, locations, i + 1)[i],
      })),
  ),
);
const code = ownDigest();
const rows: Row[] = values.runs && existsSync(values.runs) ? linesOf(values.runs) : [];
const open = jobs.filter((job) => !rows.some((row) => keyOf(row) === keyOf(job)));
if (open.length > 0) {
  const cluster = await startCluster({ profiles: [PROFILE] });
  try {
    await install(cluster);
    for (const job of open) {
      const snapshot = configuration(job.size, job.locations, 'unit', job.seed);
      const model =
        ['RC', 'RU'].includes(job.scheme) && (await measure(snapshot, job.scheme, ALPHA, MODEL_WORK));
      const row = {
        ...job,
        ...(model && { model }),
        ...(await execute(cluster, snapshot, job.scheme, ALPHA)),
      };
      rows.push(row);
      console.error(JSON.stringify(row));
      if (values.runs) appendFileSync(values.runs, `${JSON.stringify({ ...row, code })}\n`);
    }
  } finally {
    await cluster.stop();
  }
}
const orderOf = ({ size, locations, scheme }: Row) =>
  10 * GROUPS.findIndex((group) => group[0] === size && group[1] === locations) +
  SCHEMES[size].indexOf(scheme);
const sorted = rows.toSorted((a, b) => orderOf(a) - orderOf(b) || a.seed - b.seed);
console.log(
  values.json ? JSON.stringify({ commit, rows: sorted }) : `${tableOf(sorted)}\n\n${modelTableOf(sorted)}`,
);
if (values.plots !== undefined) {
  mkdirSync(values.plots, { recursive: true });
  for (const panel of panelsOf(sorted))
    writeFileSync(join(values.plots, `${panel.name}.svg`), `${await draw(panel)}\n`);
}

function linesOf(file: string): Row[] {
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Row & { code?: string })
    .filter((row) => row.code === code);
}

function keyOf({
  size,
  locations,
  scheme,
  seed,
}: Pick<Row, 'size' | 'locations' | 'scheme' | 'seed'>): string {
  return `${size} ${locations} ${scheme} ${seed}`;
}
