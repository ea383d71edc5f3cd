/** The active agent's latest report and figures, kept in a ConfigMap so that every pod behind the Service can serve them. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { formatMoney, money } from '../../src/model/decimal.ts';
import type { Plan } from '../../src/model/plan.ts';
import { nodesToRemove } from '../../src/model/scheduling/removable.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { counted } from '../../src/model/values/counted.ts';
import type { BillHistory } from '../../src/planning/realized-saving.ts';
import { throwUnless } from '../cluster/api-error.ts';
import type { Kube } from '../cluster/kube.ts';
import { NAMESPACE } from '../execute/names.ts';
import type { Mode } from './config.ts';

const PATH = `/api/v1/namespaces/${NAMESPACE}/configmaps`;
const NAME = 'restow-report';
/** A ConfigMap holds 1 MiB. */
const MAX_LENGTH = 1_000_000;

/** The result of a planning cycle. */
export interface Figures {
  readonly mode: Mode;
  /** When the cycle read the cluster, in milliseconds since 1970. */
  readonly at: number;
  readonly isStopped: boolean;
  readonly currency: string;
  readonly billPerHour: string;
  readonly nodes: number;
  readonly surplusNodes: number;
  readonly movesToday: number;
  readonly bills?: BillHistory | undefined;
  readonly report?: Pick<Report, 'monthlySaving' | 'isEstimated'> & { readonly removableNodes: number };
}

/** What an undamped plan would save now. */
export interface Report {
  readonly headline: string;
  readonly currency: string;
  /** Over 730 hours. It includes nodes that are already empty. */
  readonly monthlySaving: string;
  readonly isEstimated: boolean;
  readonly nodesToRemove: readonly string[];
  readonly warnings: readonly string[];
  /** Absent if it does not fit into the ConfigMap. */
  readonly plan?: Plan;
}

export function reportOn({ nodes }: Snapshot, plan: Plan): Report {
  const { currency } = plan.cost;
  const prices = new Map(nodes.map(({ name, pricePerHour = 0 }) => [name, money(pricePerHour)]));
  const removed = nodesToRemove(plan).filter((name) => prices.has(name));
  const filled = new Set(plan.slots.flatMap(({ moves }) => moves.map(({ to }) => to)));
  const opened = (plan.opened ?? []).filter(
    ({ node }) => filled.has(node) && !nodesToRemove(plan).includes(node),
  );
  const sum = (amounts: readonly bigint[]) => amounts.reduce((all, each) => all + each, 0n);
  const perHour =
    sum(removed.map((name) => prices.get(name) ?? 0n)) -
    sum(opened.map(({ pricePerHour = '0' }) => money(pricePerHour)));
  const monthlySaving = formatMoney(730n * perHour);
  const isEstimated = plan.assumptions?.estimatedPrices === true;
  return {
    headline: `Removing ${counted(removed.length, 'nodes')} with ${counted(plan.objective.moves, 'moves')} saves ${isEstimated ? 'an estimated ' : ''}${monthlySaving} ${currency} per month`,
    currency,
    monthlySaving,
    isEstimated,
    nodesToRemove: removed,
    warnings: plan.warnings.map(({ message }) => message),
    plan,
  };
}

export function reportText({ headline, nodesToRemove: removed, warnings }: Report): string {
  const nodes = removed.length > 0 ? [`Nodes to remove: ${removed.join(', ')}`] : [];
  return [headline, ...nodes, ...warnings.map((text) => `Warning: ${text}`), ''].join('\n');
}

export function figuresOf({
  monthlySaving,
  isEstimated,
  nodesToRemove: removed,
}: Report): NonNullable<Figures['report']> {
  return { monthlySaving, isEstimated, removableNodes: removed.length };
}

/** @param report left as it is when absent */
export async function publish(kube: Kube, figures: Figures, report?: Report): Promise<void> {
  const data = { figures: JSON.stringify(figures), ...(report && { report: packed(report) }) };
  const patch = Object.entries(data).map(([key, value]) => ({
    op: 'add' as const,
    path: `/data/${key}`,
    value,
  }));
  const patched = await kube.patch(`${PATH}/${NAME}`, patch).catch(throwUnless(404));
  if (patched === undefined) await kube.create(PATH, { metadata: { name: NAME }, data });
}

function packed(report: Report): string {
  const text = gzipSync(JSON.stringify(report)).toString('base64');
  const { plan, ...summary } = report;
  return text.length > MAX_LENGTH && plan !== undefined ? packed(summary) : text;
}

async function dataOf(kube: Kube): Promise<{ figures?: string; report?: string }> {
  return (await kube.get<{ data?: object }>(`${PATH}/${NAME}`).catch(throwUnless(404)))?.data ?? {};
}

export async function publishedFigures(kube: Kube): Promise<Figures | undefined> {
  const { figures } = await dataOf(kube);
  return figures ? JSON.parse(figures) : undefined;
}

export async function publishedReport(kube: Kube): Promise<Report | undefined> {
  const { report } = await dataOf(kube);
  return report ? JSON.parse(gunzipSync(Buffer.from(report, 'base64')).toString()) : undefined;
}
