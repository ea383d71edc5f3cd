import { countReplicas } from '../../src/model/replicas/placement.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { COLOURS, STYLE, svgOf, titled } from '../plot.ts';
import { lowestBill } from './bound.ts';
import { billOf } from './clusters.ts';
import type { Measured } from './measure.ts';

export const ARMS = {
  karpenter: 'Karpenter',
  restow: 'Restow',
  price: 'Restow, price first',
  after: 'Restow after Karpenter',
} as const;
export type Arm = keyof typeof ARMS;

export interface Comparison {
  readonly start: Snapshot;
  /** In the order of `ARMS`; undefined where an arm has not run. */
  readonly results: readonly (Measured | undefined)[];
}

const METRICS: Readonly<Record<string, (result: Measured) => string>> = {
  'Final bill per hour': ({ end }) => billOf(end).toFixed(2),
  'Pods restarted': ({ restarts }) => `${restarts}`,
  'Unavailable replica-seconds': ({ unavailableSeconds }) => unavailableSeconds.toFixed(0),
  'Duration in seconds': ({ seconds }) => seconds.toFixed(0),
};

export function comparisonTable(rows: readonly Comparison[]): string {
  const header = ['Nodes', 'Pods', 'Bill at the start', 'Lower bound', ...Object.keys(METRICS)];
  const body = rows.map(({ start, results }) => [
    start.nodes.length,
    start.workloads.reduce((sum, each) => sum + countReplicas(each), 0),
    billOf(start).toFixed(2),
    lowestBill(start).toFixed(2),
    ...Object.values(METRICS).map((metric) =>
      results.map((each) => (each ? `${metric(each)}${each.isComplete ? '' : '†'}` : '–')).join(' / '),
    ),
  ]);
  const summary = (title: string, billIn: (row: Comparison) => number | undefined): string => {
    const changes = rows
      .flatMap((row) => {
        const [base, own] = [row.results[0], billIn(row)];
        return base && own !== undefined ? [100 * (own / billOf(base.end) - 1)] : [];
      })
      .sort((a, b) => a - b);
    if (changes.length === 0) return '';
    const median = (changes[(changes.length - 1) >> 1] + changes[changes.length >> 1]) / 2;
    return `${title}, against Karpenter's bill: median ${median.toFixed(1)} %, worst ${changes.at(-1)?.toFixed(1)} %, ${changes.length} clusters`;
  };
  const summaries = [
    ...Object.values(ARMS)
      .map((title, arm) => summary(title, ({ results }) => results[arm] && billOf(results[arm].end)))
      .slice(1),
    summary('Lower bound', ({ start }) => lowestBill(start)),
  ];
  return [
    ...[header, header.map(() => '---'), ...body].map((cells) => `| ${cells.join(' | ')} |`),
    '',
    ...summaries,
  ].join('\n');
}

export async function comparisonPlot(rows: readonly Comparison[]): Promise<string> {
  const domain = Object.values(ARMS);
  const svg = await svgOf({
    config: STYLE,
    columns: 2,
    concat: Object.entries(METRICS).map(([title, metric]) => ({
      title: titled(title),
      width: 280,
      height: 170,
      data: {
        values: rows.flatMap(({ start, results }) =>
          results.flatMap((each, i) =>
            each ? [{ nodes: start.nodes.length, tool: domain[i], value: Number(metric(each)) }] : [],
          ),
        ),
      },
      mark: { type: 'line', point: true },
      encoding: {
        x: { field: 'nodes', type: 'quantitative', title: 'Nodes at the start' },
        y: { field: 'value', type: 'quantitative', title: null },
        color: { field: 'tool', title: null, scale: { domain, range: COLOURS } },
      },
    })),
  });
  // Screen readers get one title instead of a role for every mark.
  return svg
    .replaceAll(/ (role|aria-\w+)="[^"]*"/g, '')
    .replace('>', '><title>Restow beside Karpenter</title>');
}
