/** Chooses the instance types of each node group, and closes the nodes of all others. */

import type { TypeLimit } from '../../model/problem/type-limit.ts';
import { mayArrive, type Problem, type Schedule } from '../../model/problem.ts';
import { perObject } from '../../model/values/memoized.ts';
import { rowsOf, type ScheduleRow, targetsIn } from './schedule.ts';
import { sum } from './sum.ts';

/** A reserve for node loss takes about this many nodes, which speaks for the smaller of two types with one unit price. */
const SPARE_NODES = 2.5;
/** Such a reserve needs room in every zone. A type counts as this much more expensive for each zone that does not offer it. */
const PER_MISSING_ZONE = 1 / 3;

/** Positions in `TypeLimit.groups`, [group]. */
export type Types = readonly (readonly number[])[];

export function typesUsed({ groups }: TypeLimit, schedule: Schedule): Types {
  const targets = new Set(targetsIn(schedule));
  return groups.map((types) => [...types.keys()].filter((t) => types[t].some((node) => targets.has(node))));
}

export function keepsLimit(limit: TypeLimit | undefined, schedule: Schedule): boolean {
  return !limit || keepsTypes(limit, targetsIn(schedule));
}

/** The group and the type of each limited node. A search asks for thousands of fleets. */
const typesOfNodes = perObject(
  ({ groups }: TypeLimit): ReadonlyMap<number, readonly [group: number, type: number]> =>
    new Map(
      groups.flatMap((types, g) => types.flatMap((some, t) => some.map((node) => [node, [g, t]] as const))),
    ),
);

/** Whether a fleet of these nodes keeps the limit. */
export function keepsTypes(limit: TypeLimit | undefined, nodes: readonly number[]): boolean {
  if (!limit) return true;
  const typeOf = typesOfNodes(limit);
  const used = limit.groups.map(() => new Set<number>());
  return nodes.every((node) => {
    const found = typeOf.get(node);
    return !found || used[found[0]].add(found[1]).size <= limit.most;
  });
}

/** The problem with the same indices, in which only these types take replicas. The others remain as empty domains. */
export function withTypes(problem: Problem, { groups }: TypeLimit, chosen: Types): Problem {
  return withNodesClosed(
    problem,
    groups.flatMap((types, g) => types.filter((_, t) => !chosen[g].includes(t)).flat()),
  );
}

/** The problem for the last touches to a schedule, which may open no further type. */
export function withTypesOf(problem: Problem, schedule: Schedule): Problem {
  const { typeLimit: limit, unlisted = new Int32Array(problem.nodes) } = problem;
  // With `unlisted`, no search of the open nodes counts as a proof.
  return limit ? { ...withTypes(problem, limit, typesUsed(limit, schedule)), unlisted } : problem;
}

/** The problem with the same indices, in which these empty nodes take no replica. */
export function withNodesClosed(problem: Problem, nodes: readonly number[]): Problem {
  const [arrivable, open, closed] = [problem.arrivable.slice(), problem.open.slice(), problem.closed.slice()];
  for (const node of nodes) {
    for (let at = node; at < arrivable.length; at += problem.nodes) arrivable[at] = 0;
    [open[node], closed[node]] = [0, 1];
  }
  return { ...problem, arrivable, open, closed };
}

/** Each group's types, the most promising first, judged by the replicas that a free mix moves to the group's new nodes. */
export function rankedTypes(problem: Problem, limit: TypeLimit, mix: Schedule): Types {
  const used = typesUsed(limit, mix);
  return limit.groups.map((types, g) => {
    const members = new Set(types.flat());
    const rows = [...rowsOf(mix)].filter(([, target]) => members.has(target));
    const byLocation = Map.groupBy(rows, ([, target]) => problem.location[target]);
    const zonesOf = (nodes: Iterable<number>): number =>
      new Set(Array.from(nodes, (node) => problem.location[node])).size;
    const zones = zonesOf(members);
    const costs = types.map((nodes) => {
      const cost = sum(Array.from(byLocation, ([location, some]) => costOn(problem, nodes, location, some)));
      if (rows.length === 0 || !problem.reserve?.losable[nodes[0]]) return cost;
      return (
        (cost + SPARE_NODES * problem.bill[nodes[0]]) * (1 + PER_MISSING_ZONE * (zones - zonesOf(nodes)))
      );
    });
    // In a group that the mix leaves alone, all types tie. The cheapest node is the likeliest to pay for a few replicas.
    const billOf = (type: number): number => problem.bill[types[type][0]];
    const ranked = [...types.keys()].sort((a, b) => costs[a] - costs[b] || billOf(a) - billOf(b));
    // Further types must complement the first, as those of the mix do.
    return limit.most === 1
      ? ranked
      : [...new Set([ranked[0], ...ranked.filter((t) => used[g].includes(t)), ...ranked])];
  });
}

/** An estimate of what the replicas cost on nodes of one type. One that the type cannot take keeps its node. */
function costOn(
  problem: Problem,
  nodes: readonly number[],
  location: number,
  rows: readonly ScheduleRow[],
): number {
  const { resources, capacity, demand, groupWorkload, groupNode, bill } = problem;
  const node = nodes.find((each) => problem.location[each] === location) ?? nodes[0];
  const request = (group: number, r: number): number => demand[groupWorkload[group] * resources + r];
  const sizes = [...capacity.subarray(node * resources, (node + 1) * resources)];
  const { fitting = [], staying = [] } = Object.groupBy(rows, ([group]) =>
    mayArrive(problem, group, node) && sizes.every((size, r) => request(group, r) <= size)
      ? 'fitting'
      : 'staying',
  );
  const needed = sizes.map((size, r) => {
    const total = sum(fitting.map(([group, , , count]) => count * request(group, r)));
    const largest = fitting.reduce((most, [group]) => Math.max(most, request(group, r)), 0);
    // Packing wastes about half a replica on every node but the last.
    return total <= size ? Math.sign(total) : 1 + Math.ceil((total - size) / (size - largest / 2));
  });
  const kept = new Set(staying.map(([group]) => groupNode[group]));
  return (
    Math.max(Math.sign(fitting.length), ...needed) * bill[node] + sum([...kept].map((each) => bill[each]))
  );
}
