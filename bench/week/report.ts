import { totalReplicas } from '../../src/model/replicas/placement.ts';
import { lowestBill } from '../karpenter/bound.ts';
import { COLOURS, STYLE, svgOf, titled } from '../plot.ts';
import { OVERHEAD } from './cluster.ts';
import type { Played, Week } from './play.ts';

export interface Row {
  readonly week: Week;
  readonly karpenter: Played;
  readonly restow: Played;
}

/** The bill, integrated over the period. */
function costOf({ bills, hours }: Pick<Played, 'bills' | 'hours'>): number {
  return bills.reduce(
    (sum, [hour, perHour], i) =>
      sum + perHour * (Math.min(hours, bills[i + 1]?.[0] ?? hours) - Math.min(hours, hour)),
    0,
  );
}

/** No tool can cost less: the lowest bill for the Deployments of each moment, reached at once. */
function lowestCost({ start, bursts, hours }: Week): number {
  const workloads = new Map(start.workloads.map((each) => [each.name, each]));
  const bills: Played['bills'] = [[0, lowestBill(start, OVERHEAD)]];
  for (const { hour, changes } of bursts) {
    for (const change of changes) {
      const { name } = change;
      const requests = change.do === 'create' ? change.requests : workloads.get(name)?.requests;
      if (change.do === 'delete') workloads.delete(name);
      else if ('replicas' in change && requests)
        workloads.set(name, { name, requests, replicas: { any: change.replicas } });
    }
    bills.push([hour, lowestBill({ nodes: [], workloads: [...workloads.values()] }, OVERHEAD)]);
  }
  return costOf({ bills, hours });
}

const COLUMNS: Readonly<Record<string, (played: Played) => string>> = {
  'Cost of the period': (played) => `${costOf(played).toFixed(1)}${played.unsettled > 0 ? '†' : ''}`,
  Restarts: ({ restarts, byRestow }) => `${restarts}${byRestow.restarts ? ` (${byRestow.restarts})` : ''}`,
  Outages: ({ outages, byRestow }) => `${outages}${byRestow.restarts ? ` (${byRestow.outages})` : ''}`,
  'Seconds Pending': ({ pendingSeconds }) => pendingSeconds.toFixed(0),
  'Real seconds': ({ realSeconds }) => realSeconds.toFixed(0),
};

/** Percentages of Karpenter's cost. */
const CHANGES: Readonly<Record<string, (row: Row) => number>> = {
  "Restow's cost": ({ karpenter, restow }) => 100 * (costOf(restow) / costOf(karpenter) - 1),
  'At rest': ({ karpenter, restow }) =>
    100 *
    (costOf({ ...restow, bills: restow.atRest }) / costOf({ ...karpenter, bills: karpenter.atRest }) - 1),
  'Lower bound': ({ karpenter, week }) => 100 * (lowestCost(week) / costOf(karpenter) - 1),
};

/** † marks a tool that had not come to rest before some burst. Parentheses hold Restow's own part. */
export function weekTable(rows: readonly Row[]): string {
  const header = ['Nodes', 'Pods', 'Stateful', ...Object.keys(CHANGES), ...Object.keys(COLUMNS)];
  const body = rows.map((row) => [
    row.week.start.nodes.length,
    totalReplicas(row.week.start.workloads),
    totalReplicas(row.week.start.workloads.filter(({ mode }) => mode)),
    ...Object.values(CHANGES).map((change) => `${change(row).toFixed(1)} %`),
    ...Object.values(COLUMNS).map((cell) => `${cell(row.karpenter)} / ${cell(row.restow)}`),
  ]);
  const summaries = Object.entries(CHANGES).map(([title, change]) => {
    const changes = rows.map(change).sort((a, b) => a - b);
    const median = (changes[(changes.length - 1) >> 1] + changes[changes.length >> 1]) / 2;
    return `${title}: median ${median.toFixed(1)} %, worst ${changes.at(-1)?.toFixed(1)} %`;
  });
  return [
    ...[header, header.map(() => '---'), ...body].map((cells) => `| ${cells.join(' | ')} |`),
    '',
    ...summaries,
  ].join('\n');
}

export async function weekPlot(rows: readonly Row[]): Promise<string> {
  const domain = ['Karpenter', 'Restow'];
  // One point an hour keeps the file small.
  const hourly = ({ bills, hours }: Played, tool: string) =>
    Array.from({ length: hours + 1 }, (_, hour) => ({
      day: hour / 24,
      tool,
      bill: bills.findLast(([at]) => at <= hour)?.[1],
    }));
  const svg = await svgOf({
    config: STYLE,
    columns: 2,
    concat: rows.map(({ week, karpenter, restow }) => ({
      title: titled(`${week.start.nodes.length} nodes at the start`),
      width: 320,
      height: 150,
      data: { values: [...hourly(karpenter, domain[0]), ...hourly(restow, domain[1])] },
      mark: { type: 'line', interpolate: 'step-after', strokeWidth: 1.5 },
      encoding: {
        x: { field: 'day', type: 'quantitative', title: 'Day' },
        y: { field: 'bill', type: 'quantitative', title: 'Bill per hour' },
        color: { field: 'tool', title: null, scale: { domain, range: [COLOURS[2], COLOURS[0]] } },
      },
    })),
  });
  return svg.replaceAll(/ (role|aria-\w+)="[^"]*"/g, '').replace('>', '><title>The bill over time</title>');
}
