import type { Random } from '../../src/workloads/random.ts';
import { GIVEN, type Parameters } from './parameters.ts';
import type { Call, Demand, Mix, RequestType } from './requests.ts';
import type { Placement } from './scheduler.ts';

/** The conditions that decide a request's response time. */
export interface Conditions {
  placement: Placement;
  /** Milliseconds one way, [from * nodes + to]. */
  delays: Float64Array;
  /** One queue per node. */
  queues: readonly Queue[];
}

/**
 * A node as an M/M/c queue: its pods share its cores, and all visits have the same exponential service time. Load
 * beyond capacity builds a fluid backlog, which drains when the load falls.
 */
export interface Queue {
  /** Probability that a visit waits (Erlang's C), and the mean of that wait in ms. */
  waits: number;
  meanWait: number;
  /** Milliseconds until the backlog is drained. */
  backlog: number;
}

/** Above this utilization a node counts as full, because reaching the steady state would take longer than a phase. */
const FULL = 0.98;

/** @param load the offered load, in cores */
export function queueOf(load: number, backlog: number, { cpuMilliseconds }: Parameters): Queue {
  const cores = GIVEN.coresPerNode;
  const steady = Math.min(load, FULL * cores);
  return { waits: erlangC(cores, steady), meanWait: cpuMilliseconds / (cores - steady), backlog };
}

/** @param load offered load in Erlang, below the number of servers */
export function erlangC(servers: number, load: number): number {
  let blocked = 1;
  for (let n = 1; n <= servers; n++) blocked = (load * blocked) / (n + load * blocked);
  return blocked / (1 - (load / servers) * (1 - blocked));
}

/** Cores that every node is asked for: its own background, and its pods' visits, spread evenly over replicas. */
export function loadsOf(
  { visits }: Demand,
  rate: number,
  placement: Placement,
  nodes: number,
  { backgroundCores, cpuMilliseconds }: Parameters,
): number[] {
  const loads = Array<number>(nodes).fill(backgroundCores);
  for (const [service, times] of visits) {
    const at = placement.get(service) ?? [];
    for (const node of at) loads[node] += (times * rate * cpuMilliseconds) / 1000 / at.length;
  }
  return loads;
}

/**
 * Response times of requests, in ms. A call goes to a random replica and takes the delay there, a visit, its stages one after the other, each
 * as long as its slowest call, and the delay back. Clients are beside the frontend.
 */
export function respond(
  draw: Random,
  requests: number,
  mix: Mix,
  types: Record<RequestType, Call>,
  conditions: Conditions,
  parameters: Parameters,
): Float64Array {
  const all = Object.entries(mix) as [RequestType, number][];
  // Every type gets exactly its share of the requests, to remove sampling noise.
  return Float64Array.from(
    all.flatMap(([type, share]) =>
      Array.from({ length: Math.round(requests * share) }, () =>
        responseTime(draw, types[type], undefined, conditions, parameters),
      ),
    ),
  );
}

function responseTime(
  draw: Random,
  { to, stages }: Call,
  caller: number | undefined,
  conditions: Conditions,
  parameters: Parameters,
): number {
  const { placement, delays, queues } = conditions;
  const node = draw.pick(placement.get(to) ?? []);
  const { waits, meanWait, backlog } = queues[node];
  let time = backlog + exponential(draw, parameters.cpuMilliseconds);
  if (draw.chance(waits)) time += exponential(draw, meanWait);
  if (caller !== undefined)
    time += delays[caller * queues.length + node] + delays[node * queues.length + caller];
  for (const stage of stages) {
    let slowest = 0;
    for (const call of stage) {
      if (call.share === 1 || draw.chance(call.share))
        slowest = Math.max(slowest, responseTime(draw, call, node, conditions, parameters));
    }
    time += slowest;
  }
  return time;
}

function exponential(draw: Random, mean: number): number {
  return -mean * Math.log(1 - draw.uniform(0, 1));
}
