import type { Size } from '../paper/configurations.ts';
import { type Panel, sizeText } from '../paper/figures.ts';
import { type Measured, SCHEMES, type Scheme } from '../paper/measure.ts';
import { type Estimate, estimate } from '../paper/statistics.ts';
import type { Executed } from './run.ts';

/** One scheme on one configuration. */
export interface Row extends Executed {
  readonly size: Size;
  readonly locations: number;
  readonly seed: number;
  readonly scheme: Scheme;
  /** For a baseline: our model's result on the same configuration. */
  readonly model?: Measured;
}

const FIGURES: Readonly<Record<Size, string>> = { '32x10': '6', '100x27': '7' };

/** The paper's panels (c) in seconds, one for each size that was carried out. */
export function panelsOf(rows: readonly Row[]): Panel[] {
  return [...Map.groupBy(rows, ({ size }) => size)].map(([size, own]) => ({
    name: `fig${FIGURES[size]}c-executed`,
    title: `${FIGURES[size]}(c) Duration on a cluster, ${sizeText(size)}, α = 0.1`,
    x: 'Locations R',
    y: 'Duration (s)',
    series: 'Scheme',
    lines: false,
    fromZero: true,
    points: groupsOf(own).map(([{ locations, scheme }, group]) => ({
      x: String(locations),
      series: SCHEMES[scheme].label,
      ...estimate(group.map(({ seconds }) => seconds)),
    })),
  }));
}

const COLUMNS: readonly (readonly [string, keyof Executed, number])[] = [
  ['seconds', 'seconds', 1],
  ['new pods', 'restarts', 1],
  ['cost reduction %', 'reductionPercent', 1],
  ['limits kept %', 'keptPercent', 1],
  ['without a Ready pod for a while', 'interrupted', 1],
  ['budgets broken', 'budgetsBroken', 1],
  ['without a place in the end', 'lost', 1],
];

export function tableOf(rows: readonly Row[]): string {
  const head = ['microservices × nodes', 'R', 'scheme', 'runs', ...COLUMNS.map(([name]) => name)];
  const lines = groupsOf(rows).map(([{ size, locations, scheme }, group]) => [
    sizeText(size),
    locations,
    SCHEMES[scheme].label,
    group.length,
    ...COLUMNS.map(([, key, digits]) => text(estimate(group.map((row) => row[key])), digits)),
  ]);
  return markdownTable(head, lines);
}

const MODELLED = [
  ['new pods', 'restarts'],
  ['cost reduction, points', 'reductionPercent'],
  ['limits kept, points', 'keptPercent'],
] as const;

/** The real scheduler's results less those of our model, paired by configuration. */
export function modelTableOf(rows: readonly Row[]): string {
  const lines = groupsOf(rows.filter(({ model }) => model)).map(([{ size, locations, scheme }, group]) => [
    sizeText(size),
    locations,
    SCHEMES[scheme].label,
    ...MODELLED.map(([, key]) =>
      text(estimate(group.flatMap((row) => (row.model ? row[key] - row.model[key] : []))), 1),
    ),
  ]);
  return markdownTable(['microservices × nodes', 'R', 'scheme', ...MODELLED.map(([name]) => name)], lines);
}

function markdownTable(head: readonly string[], lines: readonly (string | number)[][]): string {
  return [head, head.map(() => '---'), ...lines].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** By size, then locations, then scheme, each in the order in which they were first carried out. */
function groupsOf(rows: readonly Row[]): [Row, Row[]][] {
  const groups = Map.groupBy(rows, ({ size, locations, scheme }) => `${size} ${locations} ${scheme}`);
  return [...groups.values()].map((group) => [group[0], group]);
}

function text({ mean, high }: Estimate, digits: number): string {
  const half = high - mean;
  const number = (value: number) => value.toFixed(digits).replace('-', '−');
  return half === 0 || !Number.isFinite(half) ? number(mean) : `${number(mean)} ± ${number(half)}`;
}
