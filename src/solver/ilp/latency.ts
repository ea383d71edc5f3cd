/**
 * The rows for the rule latency (4), described in docs/reference/network-rules.md.
 *
 * Rows are written per class of replicas (`population.ts`). A workload is one class, unless a call is over its limit
 * or unknown at the start: the allowed latency then depends on where a replica started, so there is one class per
 * start location.
 */

import type { Problem } from '../../model/problem.ts';
import type { Draft } from './draft.ts';
import { Population, type ReplicaClass } from './population.ts';
import { Sum } from './sum.ts';

/** Adds the rows for every slot, or only for the final placement in the relaxation and under `latencyIn: end`. */
export function latency(draft: Draft): void {
  const { problem, moves } = draft;
  const onlyEnd = draft.relaxed || problem.latencyIn === 'end';
  const population = new Population(draft);
  for (let call = 0; call < problem.callFrom.length; call++) {
    draft.program.effort(population.startPairs(problem.callFrom[call], problem.callTo[call]));
    const split = isSplit(problem, call);
    for (let slot = onlyEnd ? moves.slots : 1; slot <= moves.slots; slot++) {
      if (problem.callNearest[call]) reachNearest(draft, population, call, split, slot);
      else reachAll(draft, population, call, split, slot);
    }
  }
}

/**
 * Reach `all`: if class U has a replica in the locations G, class V has none in a location that is too far from G.
 *
 *    |V| · [U has a replica in G] + (replicas of V in the locations forbidden from G) ≤ |V|
 *
 * Locations with the same forbidden set share a row. Either caller or callee may be U. One direction is enough, but
 * both give a tighter relaxation, so both are added if they need no column.
 */
function reachAll(draft: Draft, population: Population, call: number, split: boolean, slot: number): void {
  const { problem } = draft;
  for (const caller of population.classes(problem.callFrom[call], split)) {
    for (const callee of population.classes(problem.callTo[call], split)) {
      const allowed = allowsAll(problem, call, caller, callee);
      const forbids = (from: number, to: number) => !allowed(from, to);
      const backward = population.needsNoColumn(callee);
      if (population.needsNoColumn(caller) || !backward)
        exclude(draft, population, caller, callee, forbids, slot);
      if (backward) exclude(draft, population, callee, caller, (to, from) => forbids(from, to), slot);
    }
  }
}

function exclude(
  draft: Draft,
  population: Population,
  present: ReplicaClass,
  absent: ReplicaClass,
  forbids: (place: number, other: number) => boolean,
  slot: number,
): void {
  for (const { from, to } of population.alike(present, absent, forbids)) {
    if (to.length === 0) continue;
    const row = population
      .alive(absent, to, slot)
      .addSum(population.hasOne(present, from, slot), absent.size);
    draft.program.atMost(row, absent.size);
  }
}

/**
 * Reach `nearest`: if the callers U have a replica in the locations G, some callee is close enough to G.
 *
 *    [U has a replica in G] ≤ (callees in the locations allowed from G)
 */
function reachNearest(
  draft: Draft,
  population: Population,
  call: number,
  split: boolean,
  slot: number,
): void {
  const { problem, program } = draft;
  const [callee] = population.classes(problem.callTo[call], false);
  for (const caller of population.classes(problem.callFrom[call], split)) {
    const allows = allowsNearest(problem, call, caller, callee);
    for (const { from, to } of population.alike(caller, callee, allows)) {
      const present = population.hasOne(caller, from, slot);
      program.atMost(new Sum().addSum(present, 1).addSum(population.staying(callee, to, slot), -1), 0);
    }
  }
}

/** Tests a caller's location against a callee's. */

type Allows = (from: number, to: number) => boolean;

/** Whether a call needs one class per start location, because it is over its limit or unknown at the start. */
export function isSplit(problem: Problem, call: number): boolean {
  const callers = startLocations(problem, problem.callFrom[call]);
  const callees = startLocations(problem, problem.callTo[call]);
  const keeps = (g: number, h: number) =>
    problem.delay(g, h) >= 0 && problem.delay(g, h) <= problem.callLimit[call];
  if (problem.callNearest[call]) return !callers.every((g) => callees.some((h) => keeps(g, h)));
  return !callers.every((g) => callees.every((h) => keeps(g, h)));
}

/**
 * Tests whether two workloads may end in two locations, as far as their calls with reach `all` say. A call that is
 * over its limit at the start rules nothing out.
 */
export function endReach(problem: Problem): (one: number, other: number) => Allows {
  const { callFrom, callTo, callLimit, callNearest } = problem;
  const callsOf = Map.groupBy(callFrom.keys(), (call) => `${callFrom[call]} ${callTo[call]}`);
  const limitOf = (from: number, to: number): number[] =>
    (callsOf.get(`${from} ${to}`) ?? [])
      .filter((call) => !callNearest[call] && !isSplit(problem, call))
      .map((call) => callLimit[call]);
  return (one, other) => {
    const [there, back] = [limitOf(one, other), limitOf(other, one)];
    return (g, h) =>
      there.every((limit) => within(problem, g, h, limit)) &&
      back.every((limit) => within(problem, h, g, limit));
  };
}

/** For reach `all`: the locations where a caller and a callee of these classes may be at the same time. */
export function allowsAll(
  problem: Problem,
  call: number,
  caller: ReplicaClass,
  callee: ReplicaClass,
): Allows {
  const [start, other] = [caller.start, callee.start];
  const atStart = start === undefined || other === undefined ? -1 : problem.delay(start, other);
  const limit = Math.max(problem.callLimit[call], atStart);
  return (from, to) => (from === start && to === other) || within(problem, from, to, limit);
}

/** For reach `nearest`: the locations from which a callee can serve a caller of this class. */
export function allowsNearest(
  problem: Problem,
  call: number,
  caller: ReplicaClass,
  callee: ReplicaClass,
): Allows {
  const { start } = caller;
  if (start === undefined) return (from, to) => within(problem, from, to, problem.callLimit[call]);
  const callees = startLocations(problem, callee.workload);
  const known = callees.map((to) => problem.delay(start, to)).filter((delay) => delay >= 0);
  const limit = Math.max(problem.callLimit[call], known.length === 0 ? -1 : Math.min(...known));
  return (from, to) =>
    within(problem, from, to, limit) || (known.length === 0 && from === start && callees.includes(to));
}

export function within(problem: Problem, from: number, to: number, limit: number): boolean {
  const delay = problem.delay(from, to);
  return delay >= 0 && delay <= limit;
}

function startLocations({ groupStart, groupNode, location }: Problem, workload: number): number[] {
  const nodes = groupNode.subarray(groupStart[workload], groupStart[workload + 1]);
  return [...new Set(Array.from(nodes, (node) => location[node]))];
}
