import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Add } from './add.ts';
import { type Copy, type Deployed, type Replica, standing } from './copies.ts';
import { delays, type Excess, samePlace, worst } from './reach.ts';

/** The rule path-latency, chain by chain, word for word as in `docs/reference/network-rules.md`. */

export interface LimitedPath {
  name: string;
  limit: number;
  /** Replicas of each workload along it. */
  steps: Replica[][];
  /** How each hop's call is routed. Undefined if it reaches all replicas. */
  routes: (string | undefined)[];
}

export function limitedPaths(snapshot: Snapshot, replicas: readonly Replica[]): LimitedPath[] {
  const full = (ref: string) => (ref.includes('/') ? ref : `default/${ref}`);
  return (snapshot.paths ?? [])
    .map(({ workloads, maxLatencyMicroseconds: limit, reach }) => ({
      name: workloads.map(full).join(' -> '),
      limit,
      routes: workloads.slice(1).map((ref, hop) => {
        const call = snapshot.calls?.find(
          ({ from, to }) => full(from) === full(workloads[hop]) && full(to) === full(ref),
        );
        const callee = snapshot.workloads.find(
          ({ namespace = 'default', name }) => `${namespace}/${name}` === full(ref),
        );
        return call && (reach ?? call.reach ?? callee?.routing);
      }),
      steps: workloads.map((ref) => replicas.filter(({ workload }) => workload === full(ref))),
    }))
    .filter(({ steps }) => steps.every((step) => step.length > 0));
}

/** The nodes to which a request from a node goes. Routes tell locations apart, but not the nodes of one. */
function reachedFrom(
  snapshot: Snapshot,
  route: string | undefined,
  from: string,
  nodes: readonly string[],
): readonly string[] {
  const delayTo = (node: string) => delays(snapshot)(from, node) ?? Infinity;
  const zoneOf = (node: string) => {
    const here = snapshot.nodes.filter(({ name }) => samePlace(snapshot, name, node));
    const zones = new Set(here.flatMap(({ labels }) => labels?.['topology.kubernetes.io/zone'] ?? []));
    return zones.size === 1 ? [...zones][0] : (here[0].location ?? node);
  };
  if (route === undefined || route === 'all') return nodes;
  if (route === 'nearest')
    return nodes.filter((node) => nodes.every((other) => delayTo(node) <= delayTo(other)));
  if (route === 'node-local') return [from];
  const beside = route === 'same-node' ? nodes.filter((node) => samePlace(snapshot, node, from)) : [];
  const inZone = nodes.filter((node) => zoneOf(node) === zoneOf(from));
  return [beside, inZone].find(({ length }) => length > 0) ?? nodes;
}

/** Every chain of nodes that a request can take. @param steps for each workload, the sets of nodes that it may be on */
function chainsOf(
  snapshot: Snapshot,
  { routes }: LimitedPath,
  steps: readonly (readonly string[])[][],
): string[][] {
  let chains = [...new Set(steps[0].flat())].map((node) => [node]);
  for (const [hop, route] of routes.entries())
    chains = chains.flatMap((chain) => {
      const reached = steps[hop + 1].flatMap((nodes) => reachedFrom(snapshot, route, chain[hop], nodes));
      return [...new Set(reached)].map((node) => [...chain, node]);
    });
  return chains;
}

/** Undefined: unknown. */
function lengthOf(snapshot: Snapshot, chain: readonly string[]): number | undefined {
  const delay = delays(snapshot);
  let sum = 0;
  for (let i = 1; i < chain.length; i++) {
    const hop = delay(chain[i - 1], chain[i]);
    if (hop === undefined) return undefined;
    sum += hop;
  }
  return sum;
}

const origins = (step: readonly Replica[]) => [step.map(({ origin }) => origin)];

/** @param moments the copies at each moment at which a route may choose among them @param all those alive meanwhile */
function excessOf(
  snapshot: Snapshot,
  path: LimitedPath,
  all: readonly Copy[],
  moments: readonly (readonly Copy[])[] = [all],
): Excess {
  const { limit, steps, routes } = path;
  const before = chainsOf(snapshot, path, steps.map(origins));
  const allowed = Math.max(limit, ...before.map((chain) => lengthOf(snapshot, chain) ?? 0));
  const now = steps.map((step, i) =>
    ((routes[i - 1] ?? 'all') === 'all' ? [all] : moments).map((copies) =>
      copies.filter(({ replica }) => step.includes(replica)).map(({ node }) => node),
    ),
  );
  return worst(
    chainsOf(snapshot, path, now).map((chain) => {
      const wasThere = before.some((old) => chain.every((node, i) => samePlace(snapshot, old[i], node)));
      if (wasThere) return 0;
      const length = lengthOf(snapshot, chain);
      return length === undefined ? 'unknown' : Math.max(0, length - allowed);
    }),
  );
}

export function pathBreaches(
  { snapshot, options: { latencyIn }, replicas, slots }: Deployed,
  add: Add,
): void {
  for (const path of limitedPaths(snapshot, replicas)) {
    const isOnPath = (replica: Replica) => path.steps.some((step) => step.includes(replica));
    const check = (slot: number, copies: readonly Copy[], moments?: Copy[][]) => {
      const excess = excessOf(snapshot, path, copies, moments);
      if (excess !== 0) add('path-latency', slot, path.name, excess);
    };
    const changes = slots.map(({ happened }) => happened.some(({ replica }) => isOnPath(replica)));
    const last = slots.at(-1);
    if (latencyIn === 'end' && last && changes.includes(true)) check(slots.length, standing(last.after));
    for (const [i, { copies, before, after }] of slots.entries()) {
      if (changes[i] && latencyIn === 'slots') check(i + 1, standing(after));
      if (changes[i] && latencyIn === 'copies') check(i + 1, copies, [standing(before), standing(after)]);
    }
  }
}

/** The initial excess over the stated limit. */
export function plainPathExcess(snapshot: Snapshot, path: LimitedPath): Excess {
  const { limit, steps } = path;
  return worst(
    chainsOf(snapshot, path, steps.map(origins)).map((chain) => {
      const length = lengthOf(snapshot, chain);
      return length === undefined ? 'unknown' : Math.max(0, length - limit);
    }),
  );
}
