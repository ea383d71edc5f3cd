/** A plan's field `network`: the calls before and after it, with the shares that their routes give. */

import { placesOf } from '../places/tree.ts';
import type { CallChange, NumberChange, PlanNetwork } from '../plan/network.ts';
import { labelOf } from '../snapshot/instances.ts';
import type { Node, Snapshot } from '../snapshot.ts';
import { memoized } from '../values/memoized.ts';
import type { CallFacts } from './call-facts.ts';
import { byLocation } from './communication.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import { missedLimits } from './missed-limits.ts';
import type { Network } from './network.ts';
import { placedInTheEnd } from './outcome.ts';
import { type Placement, startPlacement } from './placements.ts';
import type { Replay } from './replay.ts';
import { type Counts, endpointsFor, totalOf } from './routing.ts';

/** The replicas by location, before and after the plan. */
export function bothPlacements(
  indexed: IndexedSnapshot,
  replay: Replay,
): [before: Placement, after: Placement] {
  const end = placedInTheEnd(indexed, replay);
  return [
    startPlacement(indexed, (node) => indexed.network.of[node]),
    memoized((workload: number) => byLocation(indexed.network, end[workload])),
  ];
}

/** The replicas that a caller in a location reaches. Under `nearest`, locations that are equally near share the traffic. */
export function reachedBy(
  { delay, least, zones = [] }: Network,
  { nearest, route }: CallFacts,
  caller: number,
  callees: Counts,
): Counts {
  if (!nearest) return endpointsFor(route, caller, callees, zones);
  const shortest = least(caller, new Set(callees.keys()));
  return new Map(
    callees
      .entries()
      .filter(([place]) => (callees.has(caller) ? place === caller : delay(caller, place) === shortest)),
  );
}

/** @param today the cluster before the plan, if `indexed` has pods that only the plan starts */
export function networkEffects(
  snapshot: Snapshot,
  indexed: IndexedSnapshot,
  replay: Replay,
  today = indexed,
): PlanNetwork | undefined {
  const { allCalls: calls = [], paths, network, workloads } = indexed;
  if (calls.length + paths.length === 0) return undefined;
  const sides = [startPlacement(today, (node) => network.of[node]), bothPlacements(indexed, replay)[1]];
  const running = new Map(today.allCalls?.map((call) => [call.subject, call]));
  const hasStress = calls.some(({ stress }) => stress > 0n);
  const weights = calls.map(({ stress }) => (hasStress ? Number(stress) : 1));
  // A call that does not run yet has no value before the plan.
  const means = (valueOf: (g: number, h: number) => number): number[][] =>
    [calls.map(({ subject }) => running.get(subject)), calls].map((some, side) =>
      some.map((call) => (call ? meanOf(network, call, sides[side], valueOf) : Number.NaN)),
    );
  const overall = (values: number[][], round: (mean: number) => number): NumberChange => {
    const [before, after] = values.map((each) => {
      const known = [...each.keys()].filter((i) => weights[i] > 0 && !Number.isNaN(each[i]));
      const whole = known.reduce((sum, i) => sum + weights[i], 0);
      return round(known.reduce((sum, i) => sum + weights[i] * each[i], 0) / whole);
    });
    return { before: Number.isNaN(before) ? after : before, after };
  };
  const across = (areas: readonly unknown[]): NumberChange =>
    overall(
      means((g, h) => Number(areas[g] !== areas[h])),
      (share) => Math.round(1000 * share) / 10,
    );
  const isOneWay = snapshot.latency?.measure === 'one-way';
  const trips = means((g, h) => network.delay(g, h) + (isOneWay ? network.delay(h, g) : 0));
  const mean = overall(trips, Math.round);
  // Without any stated latency, all that is known is the 0 within a location.
  const isTimed = snapshot.latency?.pairs.some(({ microseconds }) => microseconds > 0);
  const changed = (sign: 1 | -1): CallChange[] =>
    (isTimed ? calls : [])
      .map(({ from, to }, i) => ({
        from,
        to,
        before: Math.round(trips[0][i]),
        after: Math.round(trips[1][i]),
      }))
      .filter(({ before, after }) => Number.isFinite(before) && sign * (after - before) > 0)
      .sort((a, b) => sign * (b.after - b.before - (a.after - a.before)) || 0)
      .map(({ from, to, before, after }) => ({
        from: workloads[from].key,
        to: workloads[to].key,
        before,
        ...(Number.isFinite(after) && { after }),
      }));
  const places = placesOf(snapshot);
  const [zones, regions] = [
    (node: Node) => labelOf(node, 'zone'),
    ({ name }: Node) => places.get(name)?.region,
  ].map((areaOf) => hasStress && areasOf(snapshot, indexed, replay, areaOf));
  return {
    ...(isTimed && Number.isFinite(mean.before + mean.after) && { meanRoundTripMicroseconds: mean }),
    ...(hasStress && {
      crossLocationPercent: across(Array.from({ length: network.locations }, (_, g) => g)),
    }),
    ...(zones && { crossZonePercent: across(zones) }),
    ...(regions && { crossRegionPercent: across(regions) }),
    slower: changed(1),
    faster: changed(-1),
    missed: missedLimits(indexed, sides[1]).map(({ workloads: along, limit, latency }) => ({
      workloads: along.map((workload) => workloads[workload].key),
      maxLatencyMicroseconds: limit,
      ...(Number.isFinite(latency) && { microseconds: latency }),
    })),
  };
}

/** The mean of a value over the connections of a call. */
export function meanOf(
  network: Network,
  call: CallFacts,
  placed: Placement,
  valueOf: (g: number, h: number) => number,
): number {
  let sum = 0;
  for (const [g, callers] of placed(call.from)) {
    const reached = reachedBy(network, call, g, placed(call.to));
    let each = 0;
    for (const [h, callees] of reached) each += callees * valueOf(g, h);
    sum += (callers * each) / totalOf(reached);
  }
  return sum / totalOf(placed(call.from));
}

/** The zone or region of each location in use. Undefined unless each lies in one, and there are several. */
function areasOf(
  { nodes }: Snapshot,
  indexed: IndexedSnapshot,
  replay: Replay,
  areaOf: (node: Node) => string | undefined,
): string[] | undefined {
  const targets = new Set(replay.flatMap(({ carried }) => carried.map(({ to }) => to)));
  const areas: string[] = [];
  for (const node of nodes) {
    const index = indexed.findNode(node.name) as number;
    if (indexed.nodes[index].hosted === 0 && !targets.has(index)) continue;
    const [area, location] = [areaOf(node), indexed.network.of[index]];
    if (area === undefined || (areas[location] ?? area) !== area) return undefined;
    areas[location] = area;
  }
  return new Set(areas.filter(Boolean)).size > 1 ? areas : undefined;
}
