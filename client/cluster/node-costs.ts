import { ErrorList } from '../../src/model/values/error-list.ts';
import { readAnswer } from '../../src/network/prometheus.ts';
import type { CostSample } from '../../src/prices/sources.ts';
import { withoutCredentials } from '../terminal/credentials.ts';
import { Failure } from '../terminal/failure.ts';
import { query, textAt } from './prometheus.ts';

/** Gauge of OpenCost and Kubecost: what a node costs per hour. @see https://opencost.io/docs/integrations/metrics */
const GAUGE = 'node_total_hourly_cost';

/** The current node costs from OpenCost's own metrics endpoint. */
export async function costsOfOpenCost(url: string): Promise<CostSample[]> {
  const samples = costsInText(await textAt(url, '/metrics'));
  if (samples.length === 0)
    throw new Failure(`${withoutCredentials(url)} has no metric ${GAUGE}; OpenCost serves it on port 9003`);
  return samples;
}

/** The node costs in Prometheus. Empty if it has none. */
export async function costsOfPrometheus(url: string): Promise<CostSample[]> {
  const errors = new ErrorList();
  const series = readAnswer(await query(url, GAUGE), [], errors);
  if (errors.total > 0) throw new Failure(`${withoutCredentials(url)}: ${errors.found[0].message}`);
  return series.map(({ labels, samples }) => ({ metric: labels, value: samples[0] }));
}

const LINE = new RegExp(`^${GAUGE}\\{(.*)\\} (\\S+)`);
const LABEL = /([A-Za-z_]\w*)="((?:\\.|[^"\\])*)"/g;

/** @see https://prometheus.io/docs/instrumenting/exposition_formats/ */
export function costsInText(text: string): CostSample[] {
  return text.split('\n').flatMap((line) => {
    const [, labels, value] = LINE.exec(line) ?? [];
    if (labels === undefined) return [];
    const metric = [...labels.matchAll(LABEL)].map(([, name, quoted]) => [name, unescaped(quoted)]);
    return [{ metric: Object.fromEntries(metric), value: [0, value] as const }];
  });
}

function unescaped(text: string): string {
  return text.replace(/\\(.)/g, (_, letter: string) => (letter === 'n' ? '\n' : letter));
}
