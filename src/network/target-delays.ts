/** What a snapshot says about the calls below a response-time target. */

import {
  type CallDelay,
  callDelay,
  callsBelow,
  roundTripFloor,
  routesOf,
} from '../model/network/call-delay.ts';
import { withStandIns } from '../model/network/externals.ts';
import { latencyTable, locationOf } from '../model/network/latency-table.ts';
import { longestRoundTrip } from '../model/network/longest-round-trip.ts';
import { zonesOfLocations } from '../model/network/routes.ts';
import type { PlanRequest } from '../model/read-request.ts';
import { DEFAULT_LATENCY_FLOOR } from '../model/snapshot/keep-latency.ts';
import { countsOf } from '../model/snapshot/placement.ts';
import { type Call, refKey, type Snapshot, workloadKey } from '../model/snapshot.ts';
import { workloadOfTarget } from './target-warnings.ts';

export function floorOf({ options }: PlanRequest): number {
  return options.latencyFloorMicroseconds ?? DEFAULT_LATENCY_FLOOR;
}

/** @returns the delay of a call in the snapshot's placement */
export function callDelays(
  given: Snapshot,
  between: (caller: string, callee: string) => number,
  floor: number,
): (call: Call) => CallDelay {
  const snapshot = withStandIns(given);
  const locations = new Map(snapshot.nodes.map((node) => [node.name, locationOf(node)]));
  const workloads = new Map(snapshot.workloads.map((workload) => [workloadKey(workload), workload]));
  const [routeOf, zones] = [routesOf(snapshot), zonesOfLocations(snapshot.nodes)];
  const located = (ref: string): Map<string, number> => {
    const [workload, replicas] = [workloads.get(refKey(ref)), new Map<string, number>()];
    for (const [node, count] of workload ? countsOf(workload) : []) {
      const location = locations.get(node) ?? node;
      if (count > 0) replicas.set(location, (replicas.get(location) ?? 0) + count);
    }
    return replicas;
  };
  const delays = { between, floor, zoneOf: (location: string) => zones.get(location) };
  return (call) => callDelay(routeOf(call), located(call.from), located(call.to), delays);
}

/**
 * A target that names no workload may depend on any call. An unknown round trip counts as the longest known one.
 * @returns the sums over a target's calls that exceed the floor; undefined if the snapshot lacks calls or latency
 */
export function targetDelays(
  request: PlanRequest,
): (target: string) => (CallDelay & { isKnown: boolean }) | undefined {
  const { snapshot } = request;
  const { calls = [], latency } = snapshot;
  if (calls.length === 0 || !latency?.pairs.length) return () => undefined;
  const [table, longest, below] = [latencyTable(snapshot), longestRoundTrip(snapshot), callsBelow(snapshot)];
  const floor = roundTripFloor(snapshot, floorOf(request));
  let isKnown = true;
  const roundTrip = (caller: string, callee: string): number => {
    const [there, back] = [
      table.get(caller, callee),
      latency.measure === 'one-way' ? table.get(callee, caller) : 0,
    ];
    if (there !== undefined && back !== undefined) return there + back;
    isKnown = false;
    return longest;
  };
  const delayOf = callDelays(snapshot, roundTrip, floor);
  return (target) => {
    const workload = workloadOfTarget(snapshot, target);
    isKnown = true;
    const slow = (workload === undefined ? calls : below(workload))
      .map(delayOf)
      .filter(({ excess }) => excess > 0);
    const total = (part: keyof CallDelay): number =>
      Math.ceil(slow.reduce((sum, delay) => sum + delay[part], 0));
    return { excess: total('excess'), slowest: total('slowest'), isKnown };
  };
}
