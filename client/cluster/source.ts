import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { type ClusterSnapshot, toSnapshot } from '../../src/kubernetes/to-snapshot.ts';
import { inDocumentOrder } from '../../src/model/input/document-order.ts';
import { ErrorList } from '../../src/model/input/error-list.ts';
import type { Plan } from '../../src/model/plan.ts';
import { Failure } from '../terminal/failure.ts';
import { errorText } from '../terminal/input-errors.ts';
import { wholeNumber } from '../terminal/question-arguments.ts';
import { type Collected, collect, collectedFrom } from './collect.ts';
import { Kube } from './kube.ts';
import { measuredNetwork, readNetwork, withZoneLatency } from './network.ts';
import { costsOfOpenCost, costsOfPrometheus } from './node-costs.ts';
import { type GivenPrices, readPrices } from './prices-file.ts';

export const CLUSTER_HELP = `  --kubeconfig FILE    as kubectl has it; --context NAME, too
  --prices FILE        prices by instance type, JSON or YAML; without it those of the annotation restow.dev/price-per-hour
  --opencost URL       prices of nodes that have none yet, of OpenCost
  --prometheus URL     the same of a Prometheus that scrapes it; also latency between zones and traffic between workloads, where it has them
  --network FILE       latency, calls, paths and bandwidth, as a snapshot has them; each counts before what is measured
  --zone-latency N     microseconds between any two zones that nobody has measured
  --objects FILE       what \`kubectl get -o json\` printed, in place of a cluster`;

export const CONNECTION_FLAGS = { kubeconfig: { type: 'string' }, context: { type: 'string' } } as const;
export const CLUSTER_FLAGS = {
  ...CONNECTION_FLAGS,
  prices: { type: 'string' },
  opencost: { type: 'string' },
  prometheus: { type: 'string' },
  network: { type: 'string' },
  'zone-latency': { type: 'string' },
  objects: { type: 'string' },
} as const;

export type ClusterValues = { readonly [Flag in keyof typeof CLUSTER_FLAGS]?: string | undefined };

/** A cluster as it is now: its objects, and the snapshot that is made of them. */
export interface Seen extends ClusterSnapshot {
  readonly collected: Collected;
}

/** The snapshot of the cluster, or of the dump, that the flags name. */
export async function seen(values: ClusterValues, assumed: GivenPrices = {}): Promise<Seen> {
  const network = values.network === undefined ? {} : readNetwork(readFile(values.network), values.network);
  const between = wholeNumber('--zone-latency', values['zone-latency']);
  const prices = { ...assumed, ...(await pricesOf(values)) };
  const collected = await collectedBy(values);
  const cluster = read(collected, prices, values.objects ?? 'the cluster');
  const { snapshot } = cluster;
  const measured =
    values.prometheus === undefined ? {} : await measuredNetwork(values.prometheus, snapshot, collected);
  const known = { ...snapshot, ...measured, ...network };
  // An API server is asked for all kinds; a dump may lack some.
  const isDump = values.objects !== undefined;
  const warnings = cluster.warnings.filter(
    ({ code }) => isDump || (code !== 'absent-kind' && code !== 'partial-dump'),
  );
  return {
    ...cluster,
    warnings,
    snapshot: between === undefined ? known : withZoneLatency(known, between),
  };
}

async function collectedBy(values: ClusterValues): Promise<Collected> {
  if (values.objects === undefined) return collect(new Kube(values));
  const dump = readFile(values.objects) as { items?: unknown };
  return collectedFrom(Array.isArray(dump?.items) ? dump.items : []);
}

/** Those of the file, and what nodes cost by what watches them. */
export async function pricesOf({ prices, opencost, prometheus }: ClusterValues): Promise<GivenPrices> {
  const given = pricesFrom(prices);
  const samples = [
    ...(opencost === undefined ? [] : await costsOfOpenCost(opencost)),
    // One of them is enough, and they differ for a minute when a price changes.
    ...(prometheus === undefined || opencost !== undefined ? [] : await costsOfPrometheus(prometheus)),
  ];
  return samples.length === 0 ? given : { ...given, nodeTotalHourlyCost: samples };
}

export function pricesFrom(file: string | undefined): GivenPrices {
  if (file === undefined) return {};
  const prices = readPrices(readFile(file));
  if ('errors' in prices) throw new Failure(errorText(file, prices), 2);
  return prices;
}

/** @param title what the objects are of, for errors @throws Failure when something in them can't be read for sure */
export function read(collected: Collected, prices: GivenPrices, title: string): Seen {
  const errors = new ErrorList();
  const { objects } = collected;
  const snapshot = toSnapshot(objects, prices, errors);
  if (errors.total > 0) throw new Failure(errorText(title, inDocumentOrder({ objects }, '', [errors])), 2);
  return { ...snapshot, collected };
}

/** JSON or YAML; `-` is standard input. */
export function readFile(file: string): unknown {
  const text = readFileSync(file === '-' ? 0 : file, 'utf8');
  try {
    return /^\s*[[{]/.test(text) ? JSON.parse(text) : parse(text);
  } catch (error) {
    throw new Failure(`${file}: ${(error as Error).message}`, 2);
  }
}

/** The settings that read a cluster as it was read for this plan. */
export function assumedBy({ assumptions = {} }: Pick<Plan, 'assumptions'>): GivenPrices {
  const { estimatedPrices, unpin } = assumptions;
  return { ...(estimatedPrices && { estimatePrices: true }), ...(unpin && { unpin }) };
}
