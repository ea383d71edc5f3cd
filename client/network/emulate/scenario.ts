import { z } from 'zod';
import { Snapshot } from '../../../src/model/snapshot.ts';
import { Failure } from '../../terminal/failure.ts';
import { type Host, Hosts, readHosts, refuseDuplicates, validated } from '../inventory.ts';

const { latency, bandwidth } = Snapshot.shape;
const Matrix = z.strictObject({ startSeconds: z.int().min(0).max(86_400), latency, bandwidth });
type Matrix = z.infer<typeof Matrix>;
const File = z.strictObject({
  nodes: Hosts.optional(),
  latency,
  bandwidth,
  phases: z.array(Matrix).meta({ minItems: 1, maxItems: 1_000 }).optional(),
});

/** Fields of network files and generated matrices that emulation does not use. */
const IGNORED = new Set(['calls', 'paths', 'kind', 'parameters']);
/** A u32 hash table numbers 2,048 filters by itself. */
const MAX_ADDRESSES = 2_000;

export interface Link {
  /** One way. */
  readonly microseconds: number;
  readonly megabitsPerSecond: number | undefined;
}

export interface EmulationPhase {
  readonly startSeconds: number;
  readonly uplink: number | undefined;
  /** In the order of the peers. */
  readonly links: readonly Link[];
}

/** One node's outgoing links over time. */
export interface Scenario {
  readonly peers: readonly Host[];
  readonly phases: readonly EmulationPhase[];
}

/** Checks the whole matrix, so that all nodes accept or refuse it alike, and returns one node's row. */
export function readScenario(
  value: unknown,
  file: string,
  node: string,
  inventory?: readonly Host[],
): Scenario {
  const invalid = (text: string) => new Failure(`${file}: ${text}`, 2);
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw invalid('expected an object with latency, bandwidth or phases');
  const used = Object.fromEntries(Object.entries(value).filter(([key]) => !IGNORED.has(key)));
  const { nodes = [], phases = [], ...base } = validated(File, used, file);
  const hosts = inventory ?? readHosts(nodes, file);
  const self = hosts.find(({ name }) => name === node);
  if (!self) throw invalid(`${node} has no address: list it in "nodes" or in --nodes`);
  if (hosts.flatMap(({ addresses }) => addresses).length > MAX_ADDRESSES)
    throw invalid(`more than ${MAX_ADDRESSES} addresses`);
  checkMatrix(base, hosts, `${file}: `);
  for (const [i, phase] of phases.entries()) {
    if (i > 0 && phase.startSeconds <= phases[i - 1].startSeconds)
      throw invalid(`phases[${i}] does not start after the previous phase`);
    checkMatrix(phase, hosts, `${file}: phases[${i}].`);
  }
  const matrices = (phases[0]?.startSeconds === 0 ? phases : [{ startSeconds: 0 }, ...phases]).map(
    (phase) => ({ ...base, ...phase }),
  );
  if (!matrices.some((matrix) => matrix.latency ?? matrix.bandwidth))
    throw invalid('there is no latency or bandwidth to emulate');
  const peers = hosts.filter((host) => host !== self);
  return { peers, phases: matrices.map((matrix) => rowOf(matrix, self, peers)) };
}

function checkMatrix(
  { latency, bandwidth }: Omit<Matrix, 'startSeconds'>,
  hosts: readonly Host[],
  where: string,
): void {
  const { pairs = [], uplinks = [] } = bandwidth ?? {};
  const names = new Set(hosts.map(({ name }) => name));
  const places = new Set([...names, ...hosts.flatMap(({ zone }) => zone ?? [])]);
  const checkEnds = (path: string, entries: string[][], known: ReadonlySet<string>) => {
    for (const [i, ends] of entries.entries())
      for (const end of ends)
        if (!known.has(end)) throw new Failure(`${where}${path}[${i}]: ${end} is not among the nodes`, 2);
    refuseDuplicates(
      entries.map((ends) => ends.join(' -> ')),
      where + path,
    );
  };
  checkEnds('latency.pairs', latency?.pairs.map(({ from, to }) => [from, to]) ?? [], places);
  checkEnds(
    'bandwidth.pairs',
    pairs.map(({ from, to }) => [from, to]),
    names,
  );
  checkEnds(
    'bandwidth.uplinks',
    uplinks.map(({ node }) => [node]),
    names,
  );
  if ([...pairs, ...uplinks].some(({ megabitsPerSecond }) => megabitsPerSecond === 0))
    throw new Failure(`${where}bandwidth: a rate of 0 cannot be emulated`, 2);
}

function lookup<Pair extends { from: string; to: string }>(
  pairs: readonly Pair[],
  isSymmetric: boolean,
): (from: string, to: string) => Pair | undefined {
  const known = new Map(pairs.map((pair) => [`${pair.from} ${pair.to}`, pair]));
  return (from, to) => known.get(`${from} ${to}`) ?? (isSymmetric ? known.get(`${to} ${from}`) : undefined);
}

function rowOf(
  { startSeconds, latency, bandwidth }: Matrix,
  self: Host,
  peers: readonly Host[],
): EmulationPhase {
  const delay = lookup(latency?.pairs ?? [], latency?.symmetric ?? true);
  const rate = lookup(bandwidth?.pairs ?? [], false);
  // Each end adds half of a round trip.
  const share = latency?.measure === 'one-way' ? 1 : 0.5;
  return {
    startSeconds,
    uplink: bandwidth?.uplinks?.find(({ node }) => node === self.name)?.megabitsPerSecond,
    links: peers.map(({ name, zone = name }) => {
      const pair = delay(self.name, name) ?? delay(self.zone ?? self.name, zone);
      return {
        microseconds: Math.round(share * (pair?.microseconds ?? 0)),
        megabitsPerSecond: rate(self.name, name)?.megabitsPerSecond,
      };
    }),
  };
}
