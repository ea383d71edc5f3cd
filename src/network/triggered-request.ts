/** The request for the plan that missed targets trigger. */

import { callsBelow } from '../model/network/call-delay.ts';
import { latencyTable } from '../model/network/latency-table.ts';
import { goalOf } from '../model/options/goals.ts';
import type { Options } from '../model/options.ts';
import type { PlanRequest } from '../model/read-request.ts';
import { type AgentLimits, limitsAmong, withinLimits } from '../model/request/agent-limits.ts';
import { withRegionsYielding } from '../model/request/spread.ts';
import { defaultLimit } from '../model/snapshot/keep-latency.ts';
import { withFacts } from '../model/snapshot/with-facts.ts';
import { refKey, type Snapshot } from '../model/snapshot.ts';
import { BY_TRAFFIC, hasTraffic } from '../model/warnings/stress.ts';
import { callDelays, floorOf } from './target-delays.ts';
import { workloadOfTarget } from './target-warnings.ts';

/** What an observer, such as the agent, states about its own plans. */
export type ObserverLimits = Omit<AgentLimits, 'avoidedNodes'>;

export interface DueTarget {
  readonly name: string;
  /** The microseconds of its miss that shorter calls could remove. */
  readonly gain: number;
}

/**
 * The share of that gain which a plan must reach. A partial plan starts cooldowns that would block the whole one, so it
 * is worth less while some of the target's workloads are about to become free.
 */
const LEAST_SHARE = { usual: 0.1, inCooldown: 0.9 };

/**
 * The options of an observer's other plans that a triggered plan shares. `keepLatency` is not among them, because no
 * replica could then leave a slow zone before its partners. Only a saving needs a minimum.
 */
export function sharedLimits({ keepLatency: _, minimumSaving: __, ...options }: Options): Options {
  return limitsAmong(options);
}

/** The options of a missed target's plan, within the limits of an observer or agent. */
export function triggeredOptions(request: PlanRequest, limits: AgentLimits): Options {
  const { snapshot, options: stored } = request;
  const options = sharedLimits(limits.options ?? {});
  const isOpen = goalOf(stored) === 'save' && stored.communicationPrice === undefined;
  return {
    ...(isOpen && hasTraffic(snapshot) && snapshot.latency?.pairs.length && { strategy: 'hybrid' }),
    ...withinLimits(request, { ...limits, options }),
    // A floor alone would turn `keepLatency` on.
    ...(options.latencyFloorMicroseconds !== undefined && {
      keepLatency: defaultLimit(stored) !== undefined,
    }),
  };
}

/**
 * Tells a policy which targets to aim at. Traffic stays as measured, because rules and the bill depend on it.
 * @param missed the targets that trigger the plan. If one names no workload, all calls drive the plan.
 * @param all the names of all targets
 */
export function aimedSnapshot(
  request: PlanRequest,
  missed: readonly DueTarget[],
  all: readonly string[],
  recentlyMoved: readonly string[] = [],
): Snapshot {
  const { snapshot, options } = request;
  if (!snapshot.calls?.length) return snapshot;
  const workloadsOf = (names: readonly string[]): string[] =>
    [...new Set(names.flatMap((name) => workloadOfTarget(snapshot, name) ?? []))].sort();
  const own = workloadsOf(missed.map(({ name }) => name));
  const others = workloadsOf(all).filter((workload) => !own.includes(workload));
  const limited = withKeptCalls(request, own, others);
  const isNamed = missed.every(({ name }) => workloadOfTarget(snapshot, name));
  if (!isNamed || !BY_TRAFFIC.has(options.strategy ?? 'auto')) return limited;
  // Without latency, a policy takes all locations to be equally far apart, and no floor applies.
  const floor = snapshot.latency?.pairs.length ? floorOf(request) : 0;
  return withFacts(limited, {
    targets: {
      missed: own,
      ...(others.length > 0 && { others }),
      floorMicroseconds: floor,
      leastGainMicroseconds: leastGain(snapshot, missed, recentlyMoved),
    },
  });
}

/** A missed target may join the workloads below it in one region. If it names no workload, that is all with calls. */
export function aimedOptions({ snapshot, options }: PlanRequest, missed: readonly DueTarget[]): Options {
  const names = missed.map(({ name }) => name);
  const concerned = names.every((name) => workloadOfTarget(snapshot, name))
    ? workloadsBelow(snapshot, names)
    : (snapshot.calls ?? []).flatMap(({ from, to }) => [refKey(from), refKey(to)]);
  return withRegionsYielding(options, concerned);
}

/** The callers and callees of the calls below these targets. */
export function workloadsBelow(snapshot: Snapshot, targets: readonly string[]): string[] {
  const calls = targets
    .flatMap((name) => workloadOfTarget(snapshot, name) ?? [])
    .flatMap(callsBelow(snapshot));
  return [...new Set(calls.flatMap(({ from, to }) => [refKey(from), refKey(to)]))];
}

function leastGain(
  snapshot: Snapshot,
  missed: readonly DueTarget[],
  recentlyMoved: readonly string[],
): number {
  const cooling = new Set(recentlyMoved.map((ref) => refKey(ref)));
  const waits = (name: string): boolean => workloadsBelow(snapshot, [name]).some((key) => cooling.has(key));
  const gains = missed.map(({ name, gain }) => gain * LEAST_SHARE[waits(name) ? 'inCooldown' : 'usual']);
  return Math.floor(Math.min(...gains));
}

/** Limits each call that serves only other targets to its slowest connection, so that the checker and repairs keep it too. */
function withKeptCalls(request: PlanRequest, own: readonly string[], others: readonly string[]): Snapshot {
  const { snapshot, options } = request;
  const below = callsBelow(snapshot);
  const kept = new Set(others.flatMap(below)).difference(new Set(own.flatMap(below)));
  if (kept.size === 0) return snapshot;
  const [table, floor] = [latencyTable(snapshot), floorOf(request)];
  const delayOf = callDelays(snapshot, (caller, callee) => table.get(caller, callee) ?? 0, floor);
  const calls = snapshot.calls?.map((call) => {
    if (!kept.has(call)) return call;
    const today = Math.max(floor, delayOf(call).slowest);
    const stated = call.maxLatencyMicroseconds ?? defaultLimit(options) ?? Infinity;
    return today < stated ? { ...call, maxLatencyMicroseconds: today } : call;
  });
  return { ...snapshot, calls };
}
