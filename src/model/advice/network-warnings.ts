/** Warns of what a valid plan does to the application: to its calls, and to the load on its replicas. */

import { isHarmless } from '../bill/hint-charges.ts';
import type { CallFacts } from '../check/call-facts.ts';
import type { CheckContext } from '../check/context.ts';
import { emptyNodes, endState } from '../check/end-state.ts';
import { callerLatency } from '../check/latency-excess.ts';
import { bothPlacements, reachedBy } from '../check/network-effects.ts';
import { busiestLoad, loadGroups, loadViolations, overload } from '../check/replica-load.ts';
import { routerOf } from '../network/routers.ts';
import { zoneOf } from '../network/routes.ts';
import { countsForHints, hasTopologyHints } from '../network/topology-hints.ts';
import { type CallChange, milliseconds, type PlanNetwork } from '../plan/network.ts';
import type { Warning } from '../plan.ts';
import { resourceUnits } from '../quantity.ts';
import { isConverted } from '../snapshot/cluster-facts.ts';
import { DEFAULT_LATENCY_FLOOR } from '../snapshot/keep-latency.ts';
import { byName, countReplicas } from '../snapshot/placement.ts';
import { refKey, type Snapshot, workloadKey } from '../snapshot.ts';
import { counted } from '../values/counted.ts';
import { slowMoveWarnings } from './slow-moves.ts';

/** @param slowed the result of `slowedCalls` */
export function networkWarnings(
  snapshot: Snapshot,
  context: CheckContext,
  slowed: readonly CallChange[],
): Warning[] {
  const effects = context.network?.();
  return [
    ...overloadedReplicas(context),
    // A converted cluster has borders instead.
    ...(isConverted(snapshot) ? [] : nodeLocal(context)),
    ...slowMoveWarnings(context),
    ...changedHints(snapshot, context),
    ...slowedWarning(slowed),
    ...(effects ? missedLatency(effects) : []),
  ];
}

/** The slower calls, but for those that stay within a limit of their own, or within the floor of `keepLatency`. */
export function slowedCalls(
  { slower }: PlanNetwork,
  { indexed, options, replay }: CheckContext,
): CallChange[] {
  const [, after] = bothPlacements(indexed, replay);
  const calls = new Map(indexed.allCalls?.map((call) => [call.subject, call]));
  return slower.filter(({ from, to }) => {
    const call = calls.get(`${from} -> ${to}`) as CallFacts;
    const callees = new Set(after(call.to).keys());
    const limit = call.limit ?? options.latencyFloorMicroseconds ?? DEFAULT_LATENCY_FLOOR;
    return after(call.from)
      .keys()
      .some((g) => callerLatency(indexed.network, call, g, callees) > limit);
  });
}

function slowedWarning([worst, ...others]: readonly CallChange[]): Warning[] {
  if (!worst) return [];
  const subject = `${worst.from} -> ${worst.to}`;
  const times = `from ${milliseconds(worst.before)} to ${milliseconds(worst.after)}`;
  const message =
    others.length > 0
      ? `${others.length + 1} calls get slower, most of all ${subject}: ${times}.`
      : `The call ${subject} gets slower: ${times}.`;
  return [{ code: 'slower-calls', subject, message }];
}

function missedLatency({ missed: [first, ...others] }: PlanNetwork): Warning[] {
  if (!first) return [];
  const subject = first.workloads.join(' -> ');
  const rest = others.length > 0 ? ` The plan misses ${counted(others.length, 'more limits')}.` : '';
  const message = `${subject} still takes ${milliseconds(first.microseconds)}, with a limit of ${milliseconds(first.maxLatencyMicroseconds)}.${rest}`;
  return [{ code: 'missed-latency', subject, message }];
}

/** What the rule replica-load would refuse in the end where it is lifted, and the same for calls with reach `nearest`. */
function overloadedReplicas({ indexed, options, replay }: CheckContext): Warning[] {
  const { allCalls = [], workloads, network } = indexed;
  const atOnce = [{ stated: [], carried: replay.flatMap(({ carried }) => carried) }];
  const sides = bothPlacements(indexed, replay);
  const ofNearest = loadGroups(allCalls.filter(({ to }) => !workloads[to].route))
    .filter((group) => group.some(({ nearest }) => nearest))
    .flatMap((group) => {
      const [before, after] = sides.map((placed) =>
        busiestLoad(group, placed, (call, g) => reachedBy(network, call, g, placed(call.to))),
      );
      return overload(workloads[group[0].to].key, before, after);
    });
  const found = [...(options.keepLoad ? [] : loadViolations(indexed, atOnce)), ...ofNearest];
  return Array.from(
    Map.groupBy(found, ({ subject }) => subject),
    ([subject, [{ message }]]) => ({
      code: 'overloaded-replica',
      subject,
      message: `With this plan, ${message}.`,
    }),
  );
}

/** Any pod that moves may be a caller of a node-local workload whose callers are unknown. */
function nodeLocal({ indexed: { workloads, allCalls = [] }, replay }: CheckContext): Warning[] {
  const called = new Set(allCalls.map(({ to }) => to));
  return workloads
    .filter(({ route }, workload) => replay.length > 0 && route === 'node-local' && !called.has(workload))
    .map(({ key }) => ({
      code: 'node-local',
      subject: key,
      message: `${key} answers only callers on its own nodes. They are unknown, so a move may cut one off.`,
    }));
}

/** Topology hints follow each zone's share of the CPU, which changes as nodes are removed. */
function changedHints(snapshot: Snapshot, context: CheckContext): Warning[] {
  const { workloads, nodes, calls = [], facts } = snapshot;
  const { indexed, options, plan, replay, recomputed } = context;
  if (!workloads.some(({ routing }) => routing === 'zone-hints')) return [];
  const { hints = [] } = endState(indexed, options, replay, emptyNodes(indexed, options, plan, replay));
  // Where traffic has a price, the effect is known exactly.
  const unchanged = new Set(hints.filter(isHarmless).map(({ workload }) => workload));
  const routerFor = routerOf(snapshot);
  const callsTo = Map.groupBy(calls, ({ to }) => refKey(to));
  const isIgnored = (key: string): boolean =>
    !facts?.partlyCalled?.includes(key) &&
    Boolean(callsTo.get(key)?.every(({ from }) => routerFor(from)?.ignores?.includes('Auto')));
  const hinted = workloads.filter(
    (each) =>
      each.routing === 'zone-hints' && !unchanged.has(workloadKey(each)) && !isIgnored(workloadKey(each)),
  );
  const { placement, returnable, slots } = recomputed();
  const used = new Set(placement.flatMap((each) => Object.keys(each.nodes)));
  const left = new Set(plan.slots.flatMap(({ moves }) => moves.map(({ from }) => from)));
  const removed = new Set([
    ...slots.flatMap(({ emptied }) => emptied),
    ...returnable.map(({ node }) => node),
  ]).difference(used);
  const zones = [...Map.groupBy(nodes.filter(countsForHints), zoneOf)]
    .sort(([a], [b]) => byName(a, b))
    .map(([, members]) => members);
  const [before, after] = [false, true].map((isAfter) =>
    zones.map((members) =>
      members
        .filter(({ name, billedWhenEmpty }) =>
          isAfter
            ? used.has(name) || (billedWhenEmpty !== false && !removed.has(name))
            : billedWhenEmpty !== false || left.has(name),
        )
        .reduce((sum, { allocatable }) => sum + Number(resourceUnits('cpu', allocatable['cpu'] ?? 0)), 0),
    ),
  );
  const share = (cpu: readonly number[], zone: number): number => cpu[zone] / cpu.reduce((a, b) => a + b, 0);
  const shift = Math.max(...zones.map((_, zone) => Math.abs(share(after, zone) - share(before, zone))));
  return hinted
    .flatMap((workload): Warning[] => {
      const [subject, endpoints] = [workloadKey(workload), countReplicas(workload)];
      const isOff = shift > 0 && !hasTopologyHints(endpoints, after.filter(Boolean));
      // The controller hands an endpoint to another zone once a zone lacks about one.
      if (!isOff && !(shift * endpoints >= 0.5)) return [];
      const effect = isOff
        ? 'turns off the topology hints of'
        : 'may hand some replicas to other zones in the topology hints of';
      const message = `The zones' shares of CPU change, so Kubernetes ${effect} ${subject}. More traffic then crosses zones${isOff ? '' : ', and the load can get uneven'}.`;
      return [{ code: isOff ? 'hints-off' : 'hints-changed', subject, message }];
    })
    .sort((a, b) => byName(b.code, a.code) || byName(a.subject, b.subject));
}
