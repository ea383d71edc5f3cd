import { type CallRoute, callsBelow, roundTripFloor, routesOf } from '../network/call-delay.ts';
import { zonesOfLocations } from '../network/routes.ts';
import { refKey, type Snapshot } from '../snapshot.ts';

export interface TargetCall {
  readonly from: number;
  readonly to: number;
  readonly route: CallRoute;
}

/** The response-time targets of a triggered plan, each as the calls below it. Targets that share a call share its object. */
export interface Trigger {
  readonly missed: readonly (readonly TargetCall[])[];
  readonly others: readonly (readonly TargetCall[])[];
  /** The round trip up to which a call is fast enough, in microseconds. */
  readonly floor: number;
  /** A plan must shorten the calls by more than so many microseconds. */
  readonly leastGain: number;
  /** [location] */
  readonly zones: readonly (string | undefined)[];
}

export function triggerOf(
  snapshot: Snapshot,
  workloadIndex: ReadonlyMap<string, number>,
  locationNames: readonly string[],
): Trigger | undefined {
  const targets = snapshot.facts?.targets;
  if (!targets) return undefined;
  const [below, routeOf, zones] = [
    callsBelow(snapshot),
    routesOf(snapshot),
    zonesOfLocations(snapshot.nodes),
  ];
  const indexed = new Map(
    snapshot.calls?.map((call) => {
      const [from, to] = [call.from, call.to].map((ref) => workloadIndex.get(refKey(ref)));
      return [call, from === undefined || to === undefined ? undefined : { from, to, route: routeOf(call) }];
    }),
  );
  const callsOf = (workloads: readonly string[]): TargetCall[][] =>
    workloads.map((workload) => below(workload).flatMap((call) => indexed.get(call) ?? []));
  return {
    missed: callsOf(targets.missed),
    others: callsOf(targets.others ?? []),
    floor: roundTripFloor(snapshot, targets.floorMicroseconds),
    leastGain: targets.leastGainMicroseconds,
    zones: locationNames.map((name) => zones.get(name)),
  };
}
