import { parseArgs } from 'node:util';
import { createEngine, loadHighsNode } from '../../src/solver/core/highs.ts';
import { type Answered, COMPARED, compareStrategies } from './compare.ts';
import { agreeOnPlacement } from './placement.ts';
import { question } from './requests.ts';
import { SMALL_SHAPES } from './shapes.ts';

/**
 * Small deployments of every shape, asked of every strategy: the exact answer is never worse than any plan that passes
 * the checker, what is called optimal is, and no bound is above the best plan.
 *
 *   npm run bench -- agree [-- --first 1] [--seeds 20] [--work 5] [--mixed 60] [--json]
 *
 * --first, --seeds: the seeds of each shape; --work: most millions of work units a plan.
 * --mixed: requests with all rules mixed, on which the bounds of the phase `placement` meet other strategies' plans.
 * Ends with an error when answers contradict each other.
 */
const { values } = parseArgs({
  options: {
    first: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '20' },
    work: { type: 'string', default: '5' },
    mixed: { type: 'string', default: '60' },
    json: { type: 'boolean', default: false },
  },
});

interface Row {
  shape: string;
  instances: number;
  /** Per strategy: the plans that are valid, unbeaten, and called optimal. */
  counts: Record<string, { passing: number; best: number; proved: number }>;
  /** Runs of `exact` that hit the work limit, and so may be beaten. */
  cut: number;
  contradictions: string[];
}

const engine = createEngine(loadHighsNode);
const workLimit = Number(values.work) * 1_000_000;
const rows: Row[] = [];
for (const shape of Object.keys(SMALL_SHAPES)) {
  const row = emptyRow(shape);
  for (let i = 0; i < Number(values.seeds); i++) {
    const seed = Number(values.first) + i;
    const { snapshot, options } = question(shape, seed);
    const { answers, contradictions } = await compareStrategies(snapshot, { ...options, workLimit }, engine);
    row.instances += 1;
    if (answers.some(({ strategy, cut }) => strategy === 'exact' && cut)) row.cut += 1;
    count(row, answers);
    row.contradictions.push(...contradictions.map((text) => `seed ${seed}: ${text}`));
  }
  rows.push(row);
}
const mixed = emptyRow('mixed rules, bounds only');
for (let i = 0; i < Number(values.mixed); i++) {
  const seed = Number(values.first) + i;
  const { questions, faults } = await agreeOnPlacement(seed, workLimit, engine);
  mixed.instances += questions;
  mixed.contradictions.push(...faults.map((text) => `seed ${seed}: ${text}`));
}
rows.push(mixed);
if (values.json) console.log(JSON.stringify(rows, null, 2));
else for (const line of lines()) console.log(line);
if (rows.some(({ contradictions }) => contradictions.length > 0)) process.exitCode = 1;

function emptyRow(shape: string): Row {
  const counts = Object.fromEntries(COMPARED.map((name) => [name, { passing: 0, best: 0, proved: 0 }]));
  return { shape, instances: 0, counts, cut: 0, contradictions: [] };
}

function count({ counts }: Row, answers: readonly Answered[]): void {
  const texts = (list: readonly bigint[]) => list.join(' ');
  const passing = answers.filter(({ passes }) => passes).map((answer) => answer.values);
  const best = passing.reduce((a, b) => {
    const level = a.findIndex((value, i) => value !== b[i]);
    return level >= 0 && b[level] < a[level] ? b : a;
  });
  for (const { strategy, passes, proved, values } of answers) {
    if (passes) counts[strategy].passing += 1;
    if (passes && texts(values) === texts(best)) counts[strategy].best += 1;
    if (proved) counts[strategy].proved += 1;
  }
}

function lines(): string[] {
  const head = ['shape', 'instances', ...COMPARED, 'exact cut', 'contradictions'];
  const cells = rows.map(({ shape, instances, counts, cut, contradictions }) => [
    shape,
    instances,
    ...COMPARED.map((name) => {
      const { passing, best, proved } = counts[name];
      return `${passing} / ${best} / ${proved}`;
    }),
    cut,
    contradictions.length,
  ]);
  return [
    'Of each strategy: plans that pass the checker / that no other passing plan beats / that are called optimal.',
    '',
    ...[head, head.map(() => '---'), ...cells].map((row) => `| ${row.join(' | ')} |`),
    ...rows.flatMap(({ shape, contradictions }) => contradictions.map((text) => `${shape}, ${text}`)),
  ];
}
