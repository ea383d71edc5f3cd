import type { JsonRecord } from '../../src/input/record.ts';
import { describesNodeGroups } from '../../src/kubernetes/input/prune.ts';
import { EMPTY_DIR_POLICIES } from '../../src/kubernetes/pins/empty-dirs.ts';
import { type ClusterSnapshot, type Given, toSnapshot } from '../../src/kubernetes/to-snapshot.ts';
import { DUMP_COMMAND } from '../../src/kubernetes/warnings.ts';
import { inDocumentOrder } from '../../src/model/input/document-order.ts';
import { ErrorList } from '../../src/model/input/error-list.ts';
import type { Options } from '../../src/model/options.ts';
import type { Plan } from '../../src/model/plan.ts';
import { readQuestion } from '../../src/model/read-question.ts';
import { readSnapshot } from '../../src/model/read-snapshot.ts';
import { POLICY_PINS, type PolicyPin } from '../../src/model/warnings/assumptions.ts';
import { readClusterFiles } from '../input/cluster-files.ts';
import { readDocument } from '../input/files.ts';
import { readPriceFile } from '../prices/file.ts';
import { Failure } from '../terminal/failure.ts';
import { type FlagValues, flagHelp, oneOf, UsageError, valueFlag } from '../terminal/flags.ts';
import { errorText, objectErrorText } from '../terminal/input-errors.ts';
import { warner } from '../terminal/layout.ts';
import { wholeNumber } from '../terminal/question-arguments.ts';
import { sanitized } from '../terminal/sanitize.ts';
import { TERMINAL, type Terminal } from '../terminal/terminal.ts';
import { type Collected, collect, collectedFrom } from './collect.ts';
import { Kube } from './kube.ts';
import { measuredNetwork, readNetwork, withZoneLatency } from './network.ts';
import { costsOfOpenCost, costsOfPrometheus } from './node-costs.ts';
import type { GivenPrices } from './prices-file.ts';

export const CONNECTION_FLAGS = {
  kubeconfig: valueFlag('FILE', 'kubeconfig file'),
  context: valueFlag('NAME', 'kubeconfig context'),
} as const;

export const CLUSTER_FLAGS = {
  ...CONNECTION_FLAGS,
  objects: valueFlag('PATH', 'read a dump instead of the cluster'),
  prices: valueFlag('FILE', 'node prices as JSON, YAML or CSV; see `restow prices`'),
  opencost: valueFlag('URL', 'read missing prices from OpenCost'),
  prometheus: valueFlag(
    'URL',
    'read missing prices, zone latency and traffic from Prometheus. Credentials: user:password@ in the URL, or RESTOW_PROMETHEUS_HEADERS[_FILE]',
  ),
  network: valueFlag('FILE', 'latency, calls, paths and bandwidth; overrides measurements'),
  'zone-latency': valueFlag('N', 'microseconds between zones that have no measurement'),
  'empty-dirs': valueFlag('POLICY', 'whether pods with an emptyDir move: by-owner (default), move or stay'),
  unpin: { ...valueFlag('A,B', `move pods despite these pins: ${POLICY_PINS.join(', ')}`), multiple: true },
} as const;
export const CLUSTER_HELP = flagHelp(CLUSTER_FLAGS);

export type ClusterValues = FlagValues<typeof CLUSTER_FLAGS> & {
  readonly files?: readonly string[];
  readonly readText?: ((file: string) => string) | undefined;
};

/** A cluster's objects and their snapshot. */
export interface Seen extends ClusterSnapshot {
  readonly collected: Collected;
  readonly origin?: 'cluster' | 'dump' | 'snapshot';
  /** The prices and settings of the conversion. */
  readonly given?: GivenPrices;
  /** Of a dump: its NodePools and autoscaler status. */
  readonly nodeGroups?: readonly JsonRecord[];
  /** Of a snapshot file: the options that it holds. */
  readonly options?: Options;
}

type Warn = (text: string) => void;
const warnOnStderr: Warn = warner(sanitized(TERMINAL));

/** Reads the cluster, dump or snapshot that the flags name. @param assumed defaults, which flags override */
export async function seen(
  values: ClusterValues,
  assumed: GivenPrices = {},
  warn: Warn = warnOnStderr,
): Promise<Seen> {
  const paths = [...(values.files ?? []), ...(values.objects === undefined ? [] : [values.objects])];
  if ([...paths, values.prices, values.network].filter((path) => path === '-').length > 1)
    throw new UsageError('only one input can come from standard input');
  const network = values.network === undefined ? {} : readNetwork(readFile(values.network), values.network);
  const between = wholeNumber('--zone-latency', values['zone-latency']);
  const given = { ...assumed, ...(await pricesOf(values, warn)) };
  const cluster = paths.length > 0 ? await fromFiles(paths, values, given) : await fromCluster(values, given);
  const { snapshot, collected } = cluster;
  const measured =
    values.prometheus === undefined
      ? {}
      : await measuredNetwork(values.prometheus, snapshot, collected, warn);
  const known = { ...snapshot, ...measured, ...network };
  return { ...cluster, snapshot: between === undefined ? known : withZoneLatency(known, between) };
}

/** As `seen`, but estimates prices if there are none, and refuses a dump in which every node would look empty. */
export async function seenForPlanning(values: ClusterValues, terminal: Terminal): Promise<Seen> {
  terminal.status?.('Reading the cluster...');
  const cluster = await seen(values, { estimatePrices: true }, warner(terminal));
  if (cluster.origin === 'dump' && cluster.collected.all('Pod').length === 0)
    throw new Failure(
      `the dump has no Pods, so every node would look empty. Take a full one:\n  ${DUMP_COMMAND}`,
      2,
    );
  return cluster;
}

async function fromCluster(values: ClusterValues, given: GivenPrices): Promise<Seen> {
  const cluster = read(await collect(new Kube(values)), given, 'the cluster');
  // The API server was asked for every kind, and a ready count above the pod count is only a stale status.
  const warnings = cluster.warnings.filter(({ code }) => code !== 'absent-kind' && code !== 'partial-dump');
  return { ...cluster, warnings, origin: 'cluster' };
}

async function fromFiles(paths: readonly string[], values: ClusterValues, given: GivenPrices): Promise<Seen> {
  const input = await readClusterFiles(paths, values.readText);
  const title = paths.join(', ');
  if ('document' in input) {
    const flag = (['prices', 'opencost', 'unpin', 'empty-dirs'] as const).find(
      (name) => values[name] !== undefined,
    );
    if (flag)
      throw new UsageError(
        `${title} is a snapshot, which has its own prices and pins: --${flag} needs a dump`,
      );
    return fromSnapshot(input.document, title);
  }
  const { items } = input.objects.list;
  const collected = collectedFrom(items);
  if (collected.all('Node').length === 0)
    throw new Failure(`${title}: the dump has no Nodes. Take a full one:\n  ${DUMP_COMMAND}`, 2);
  return {
    ...read(collected, { ...given, partial: [...input.objects.partial] }, title),
    origin: 'dump',
    nodeGroups: items.filter(describesNodeGroups),
  };
}

/** @param document a snapshot, a plan request, or the response of `POST /v1/snapshots` */
function fromSnapshot(document: JsonRecord, title: string): Seen {
  const { warnings: _, immovable: __, pending: ___, reasons: ____, ...request } = document;
  const parsed = 'snapshot' in document ? readQuestion(request) : readSnapshot(document);
  if ('errors' in parsed) throw new Failure(errorText(title, parsed), 2);
  return {
    ...parsed,
    warnings: [],
    immovable: [],
    pending: [],
    collected: collectedFrom([]),
    origin: 'snapshot',
  };
}

/** The same cluster with further pins overridden. */
export function withUnpinned(cluster: Seen, pins: readonly PolicyPin[]): Seen {
  const { given, collected } = cluster;
  if (given === undefined || pins.length === 0) return cluster;
  const { snapshot, immovable } = read(
    collected,
    { ...given, unpin: [...(given.unpin ?? []), ...pins] },
    'the cluster',
  );
  const nodes = snapshot.nodes.map((node, i) => ({
    ...node,
    labels: { ...cluster.snapshot.nodes[i].labels, ...node.labels },
  }));
  return { ...cluster, immovable, snapshot: { ...cluster.snapshot, ...snapshot, nodes } };
}

/** Restores the node labels that pools select by, which snapshots otherwise omit. */
export function withPoolLabels(cluster: Seen, pools: Options['pools'] = []): Seen {
  const keys = new Set(pools.flatMap(({ selector }) => Object.keys(selector)));
  const labels = new Map(
    cluster.collected.all('Node').map(({ metadata }) => [metadata?.name, metadata?.labels]),
  );
  const nodes = cluster.snapshot.nodes.map((node) => {
    const added = Object.entries(labels.get(node.name) ?? {}).filter(([key]) => keys.has(key));
    return added.length > 0 ? { ...node, labels: { ...node.labels, ...Object.fromEntries(added) } } : node;
  });
  return { ...cluster, snapshot: { ...cluster.snapshot, nodes } };
}

function settingsOf({ unpin, 'empty-dirs': emptyDirs }: ClusterValues): GivenPrices {
  return {
    ...(unpin && {
      unpin: unpin.flatMap((list) => list.split(',')).map((pin) => oneOf('unpin', pin.trim(), POLICY_PINS)),
    }),
    ...(emptyDirs !== undefined && { emptyDirs: oneOf('empty-dirs', emptyDirs, EMPTY_DIR_POLICIES) }),
  };
}

/** Those of the file, and what nodes cost by what watches them. */
export async function pricesOf(values: ClusterValues, warn?: Warn): Promise<GivenPrices> {
  const { prices, opencost, prometheus } = values;
  const given = { ...settingsOf(values), ...pricesFrom(prices, warn) };
  const samples = [
    ...(opencost === undefined ? [] : await costsOfOpenCost(opencost)),
    // One of them is enough, and they differ for a minute when a price changes.
    ...(prometheus === undefined || opencost !== undefined ? [] : await costsOfPrometheus(prometheus)),
  ];
  return samples.length === 0 ? given : { ...given, nodeTotalHourlyCost: samples };
}

export function pricesFrom(file: string | undefined, warn: Warn = warnOnStderr): GivenPrices {
  return file === undefined ? {} : readPriceFile(file, warn);
}

/** @param title what the objects are of, for errors @throws Failure when something in them can't be read for sure */
export function read(collected: Collected, prices: Given, title: string): Seen {
  const errors = new ErrorList();
  const { objects } = collected;
  const snapshot = toSnapshot(objects, prices, errors);
  if (errors.total > 0)
    throw new Failure(objectErrorText(title, inDocumentOrder({ objects }, '', [errors])), 2);
  return { ...snapshot, collected, given: prices };
}

/** JSON or YAML; `-` is standard input. */
export function readFile(file: string): unknown {
  return readDocument(file);
}

/** The settings that read a cluster as it was read for this plan. */
export function assumedBy({ assumptions = {} }: Pick<Plan, 'assumptions'>): GivenPrices {
  const { estimatedPrices, unpin } = assumptions;
  return { ...(estimatedPrices && { estimatePrices: true }), ...(unpin && { unpin }) };
}
