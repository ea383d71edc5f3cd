/** How full the nodes are before and after a plan, as sentences and as columns. */

import type { Report, Utilization } from './format.ts';
import { roughly } from './wording.ts';

type Sides = Record<'before' | 'after', Utilization>;

/** A figure before and after the plan, or once if it does not change. */
export function change({ before, after }: Sides, show: (side: Utilization) => string | number): string {
  const [from, to] = [before, after].map(show);
  return from === to ? String(from) : `${from} → ${to}`;
}

const RESOURCES = [
  { key: 'cpu', name: 'CPU', title: 'CPU requested', field: 'cpuPercent' },
  { key: 'memory', name: 'memory', title: 'Memory requested', field: 'memoryPercent' },
] as const;
type Resource = (typeof RESOURCES)[number];

/** CPU and memory, without one that no node offers: its 0 % would read as idle capacity. */
export function statedResources({ nodes }: Pick<Report, 'nodes'>): Resource[] {
  return RESOURCES.filter(({ key }) => nodes.some(({ capacity }) => capacity[key] > 0));
}

/** Such as `CPU 40 → 51 %, memory 18 → 23 %`. */
export function requestedText({ nodes, cluster }: Pick<Report, 'nodes' | 'cluster'>): string {
  return [
    ...statedResources({ nodes }).map(
      ({ name, field }) => `${name} ${change(cluster, (side) => side[field])} %`,
    ),
    ...otherShares(cluster).map(({ resource, text }) => `${resource} ${text} %`),
  ].join(', ');
}

/** The fullest resources beside CPU, memory and GPUs. */
export function otherShares({
  otherResources = [],
}: Report['cluster']): { resource: string; text: string }[] {
  return otherResources.slice(0, 2).map(({ resource, before, after }) => ({
    resource: resource.replace(/^peak:(.*)/, '$1 with usage'),
    text: [...new Set([before, after])].join(' → '),
  }));
}

/** The columns of the table of node groups. */
export function utilizationColumns(
  currency: string,
  resources: readonly Resource[] = RESOURCES,
  cluster?: Sides,
): Record<string, (sides: Sides) => string> {
  const share = (field: 'cpuPercent' | 'memoryPercent') => (sides: Sides) =>
    change(sides, (side) => (side.nodes > 0 ? `${side[field]} %` : '-'));
  const gpus = (of: (all: NonNullable<Utilization['gpus']>) => number) => (sides: Sides) =>
    change(sides, (side) => (side.gpus ? Number(of(side.gpus).toFixed(1)) : '-'));
  return {
    Nodes: (sides) => change(sides, ({ nodes }) => nodes),
    Pods: (sides) => change(sides, ({ pods }) => pods),
    ...Object.fromEntries(resources.map(({ title, field }) => [title, share(field)])),
    ...((cluster?.before.gpus ?? cluster?.after.gpus) && {
      'GPUs in use': gpus(({ used }) => used),
      'GPUs idle': gpus(({ total, used }) => total - used),
    }),
    [`${currency} a month`]: (sides) => change(sides, ({ monthlyCost }) => roughly(monthlyCost)),
  };
}
