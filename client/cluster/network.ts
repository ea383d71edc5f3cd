import { z } from 'zod';
import { AMOUNT_RULES } from '../../src/model/input/amount-rules.ts';
import { inDocumentOrder } from '../../src/model/input/document-order.ts';
import { ErrorList } from '../../src/model/input/error-list.ts';
import { field } from '../../src/model/input/readable.ts';
import { structureOf } from '../../src/model/input/structure.ts';
import type { PlanTraffic } from '../../src/model/plan/traffic.ts';
import { byName } from '../../src/model/replicas/placement.ts';
import { refKey, Snapshot, workloadKey } from '../../src/model/snapshot.ts';
import { callGraph } from '../../src/network/call-graph.ts';
import { Measurements } from '../../src/network/measured-delays.ts';
import { addPings } from '../../src/network/ping-metrics.ts';
import { Places } from '../../src/network/places.ts';
import { readAnswers } from '../../src/network/prometheus.ts';
import { Failure } from '../terminal/failure.ts';
import { errorText } from '../terminal/input-errors.ts';
import type { Collected } from './collect.ts';
import { COUNT_TRAFFIC_SERIES, PINGS, REPORTERS, trafficQueries } from './network-queries.ts';
import { query, serverText } from './prometheus.ts';

/** The parts of a snapshot that Kubernetes objects lack: calls, latency and bandwidth. A run reads no Services, so it lacks their routing too. */
export type Network = Pick<Snapshot, 'latency' | 'calls' | 'paths' | 'bandwidth'> &
  Pick<PlanTraffic, 'routing'>;

const { latency, calls, paths, bandwidth } = Snapshot.shape;
const check = structureOf(z.strictObject({ latency, calls, paths, bandwidth }), AMOUNT_RULES);

/** @param value the file's parsed contents @throws Failure that lists all errors */
export function readNetwork(value: unknown, file: string): Network {
  const errors = new ErrorList();
  check(value, [], errors);
  if (errors.total > 0) throw new Failure(errorText(file, inDocumentOrder(value, '', [errors])), 2);
  return value as Network;
}

type Warn = (text: string) => void;
type Fetch = (expressions: string[]) => Promise<unknown[]>;

/** Latency between locations and traffic between workloads. What Prometheus cannot provide stays unknown, with a warning. */
export async function measuredNetwork(
  prometheus: string,
  snapshot: Snapshot,
  collected: Collected,
  warn: Warn = (text) => console.error(`warning: ${text}`),
): Promise<Network> {
  const warnings = new Set<string>();
  const note: Warn = (text) => warnings.add(text);
  const fetchAll: Fetch = async (expressions) => {
    const answers = await Promise.all(expressions.map((expression) => query(prometheus, expression)));
    for (const warning of answers.flatMap((answer) => field(answer, 'warnings') ?? []))
      note(`Prometheus may have returned partial data: ${serverText(String(warning))}`);
    return answers;
  };
  const unknown =
    (what: string) =>
    (error: unknown): Network => {
      if (!(error instanceof Failure) || error.exitCode === 2) throw error;
      note(`${what} is unknown: ${error.message}`);
      return {};
    };
  const latency = await measuredLatency(fetchAll, snapshot, collected, note).catch(unknown('latency'));
  const calls = await measuredCalls(fetchAll, snapshot, note).catch(unknown('traffic'));
  for (const text of warnings) warn(text);
  return { ...latency, ...calls };
}

async function measuredLatency(
  fetchAll: Fetch,
  snapshot: Snapshot,
  collected: Collected,
  warn: Warn,
): Promise<Network> {
  const errors = new ErrorList();
  const measurements = new Measurements(new Places(placedNodes(snapshot, collected), 'zone'));
  // Read separately: series of different exporters may have the same labels.
  for (const answer of await fetchAll(PINGS)) addPings(readAnswers([answer], [], errors), measurements);
  if (errors.total > 0) throw new Failure(serverText(errors.found[0].message));
  const { latency, leftOut, unknownNames, unknownPairs } = measurements.matrix('round-trip');
  if (leftOut.unknownNode > 0)
    warn(
      `${leftOut.unknownNode} ping series match no node (${serverText(unknownNames.join(', '))}). Add a "node" label in the scrape configuration.`,
    );
  if (leftOut.withoutValue > 0) warn(`${leftOut.withoutValue} ping series have no value`);
  if (latency.pairs.length === 0) return {};
  if (unknownPairs > 0) warn(`latency is unknown for ${unknownPairs} pairs of locations`);
  return { latency };
}

async function measuredCalls(fetchAll: Fetch, snapshot: Snapshot, warn: Warn): Promise<Network> {
  const errors = new ErrorList();
  const [count] = readAnswers(await fetchAll([COUNT_TRAFFIC_SERIES]), [], errors);
  const queries = trafficQueries(Number(count?.samples[0]?.[1] ?? 0));
  const [counters, bytesPerSecond] = await Promise.all(
    [queries.counters, queries.bytesPerSecond].map(fetchAll),
  );
  const graph = callGraph(
    { counters, bytesPerSecond, reporters: REPORTERS, namespace: 'default', replicas: false },
    errors,
  );
  if (errors.total > 0) throw new Failure(serverText(errors.found[0].message));
  if (graph.edges.length > 0)
    for (const { message } of graph.warnings) warn(`traffic: ${serverText(message)}`);
  const known = new Set(snapshot.workloads.map(workloadKey));
  const calls = graph.calls.filter(({ from, to }) => known.has(from) && known.has(to));
  if (calls.length < graph.calls.length)
    warn(`${graph.calls.length - calls.length} calls involve workloads outside the snapshot and are ignored`);
  return calls.length > 0 ? { calls } : {};
}

/** Adds a plan's network data to a later snapshot, without the entries of workloads and nodes that are gone. */
export function withNetwork(
  snapshot: Snapshot,
  { calls, paths, bandwidth, latency, routing }: Network,
): Snapshot {
  const workloads = new Set(snapshot.workloads.map(workloadKey));
  const nodes = new Set(snapshot.nodes.map(({ name }) => name));
  const run = (...refs: readonly string[]) => refs.every((ref) => workloads.has(refKey(ref)));
  const { pairs = [], uplinks = [] } = bandwidth ?? {};
  const routes = new Map(routing?.map((each) => [each.workload, { routing: each.routing }]));
  return {
    ...snapshot,
    ...(routing && {
      workloads: snapshot.workloads.map((each) => ({ ...each, ...routes.get(workloadKey(each)) })),
    }),
    ...(latency && { latency }),
    ...(calls && { calls: calls.filter(({ from, to }) => run(from, to)) }),
    ...(paths && { paths: paths.filter((path) => run(...path.workloads)) }),
    ...(bandwidth && {
      bandwidth: {
        pairs: pairs.filter(({ from, to }) => nodes.has(from) && nodes.has(to)),
        uplinks: uplinks.filter(({ node }) => nodes.has(node)),
      },
    }),
  };
}

/** Gives this latency to each pair of locations that has none in either direction. */
export function withZoneLatency(snapshot: Snapshot, microseconds: number): Snapshot {
  const { latency = { pairs: [] }, nodes } = snapshot;
  const known = new Set(latency.pairs.flatMap(({ from, to }) => [`${from} ${to}`, `${to} ${from}`]));
  const places = [...new Set(nodes.map(({ name, location = name }) => location))].sort(byName);
  const pairs = places
    .flatMap((from, i) => places.slice(i + 1).map((to) => ({ from, to, microseconds })))
    .filter(({ from, to }) => !known.has(`${from} ${to}`));
  return { ...snapshot, latency: { ...latency, pairs: [...latency.pairs, ...pairs] } };
}

/** A node without a zone is its own location, as in a snapshot. */
function placedNodes({ nodes }: Snapshot, collected: Collected) {
  const addresses = new Map(
    collected
      .all('Node')
      .map(({ metadata, status }) => [metadata?.name, status?.addresses?.map(({ address }) => address)]),
  );
  return nodes.map(({ name, location }) => ({
    name,
    addresses: addresses.get(name),
    zone: location ?? name,
  }));
}
