/**
 * The rule latency for a schedule under construction. Only moves between locations can break it, so only those are
 * recorded, per workload. `latency-limits.ts` says which pairs of locations a call allows.
 *
 * The check is stricter than the rule in one case. With `latencyIn: copies`, callers of a `nearest` call need a
 * callee that is not moving. Such a callee is called held: it never changes location, and one of its replicas per
 * location stays put in each slot.
 */
import type { Problem } from '../../model/problem.ts';
import { LatencyLimits } from './latency-limits.ts';

/** Replicas of a workload that move from the location `start` to the location `now` in a slot. */
interface LocationChange {
  readonly start: number;
  readonly now: number;
  readonly slot: number;
  count: number;
}

/** Cached answers of `may` for the replicas of a workload that start in a location, [workload * locations + start]. */
interface Cached {
  /** The version and slot that the answers are for. `known` and `allowed` have one bit per target location. */
  readonly version: Int32Array;
  readonly slot: Int32Array;
  readonly known: Int32Array;
  readonly allowed: Int32Array;
  /** The number of these replicas that never leave the location. */
  readonly stays: Int32Array;
}

/** The distinct pairs [start location, current location] of a workload's replicas in some slot. */
type Positions = readonly (readonly [start: number, now: number])[];

/** The time after the last slot. */
const END = Number.POSITIVE_INFINITY;
/** Locations that fit into the bits of one word. */
const MAX_CACHED_LOCATIONS = 31;
const MAX_CACHED_ENTRIES = 4_000_000;

export class LatencyConstraints {
  readonly #problem: Problem;
  readonly #limits: LatencyLimits;
  readonly #changes = new Map<number, LocationChange[]>();
  /** Moves of held workloads, keyed by workload, location and slot. */
  readonly #moving = new Map<number, number>();
  /** A version that changes when the workload or one of its partners changes location, [workload]. */
  readonly #version: Int32Array;
  readonly #cached: Cached | undefined;
  /** The last slot in which a held workload has ever moved. */
  #lastHeld = 0;

  constructor(problem: Problem) {
    this.#problem = problem;
    this.#limits = new LatencyLimits(problem);
    this.#version = new Int32Array(problem.workloads).fill(1);
    const size = problem.workloads * problem.locations;
    if (problem.locations > MAX_CACHED_LOCATIONS || size > MAX_CACHED_ENTRIES) return;
    const list = () => new Int32Array(size);
    this.#cached = { version: list(), slot: list(), known: list(), allowed: list(), stays: list() };
    const { groupWorkload, groupNode, groupCount, locations, location } = problem;
    for (let group = 0; group < problem.groups; group++)
      this.#cached.stays[groupWorkload[group] * locations + location[groupNode[group]]] += groupCount[group];
  }

  /** Whether the workload takes part in a call with a latency limit. */
  isTied(workload: number): boolean {
    return this.#limits.callsOf(workload).length > 0;
  }

  /** How many more replicas may move within the location in the slot. */
  allowance(workload: number, location: number, slot: number): number {
    if (!this.#limits.held[workload]) return Number.POSITIVE_INFINITY;
    const replicas = this.#limits.replicasAt(workload, location);
    return replicas - 1 - (this.#moving.get(this.#movingKey(workload, location, slot)) ?? 0);
  }

  /** Whether `count` replicas that started in the location `start` may be in `now` from a slot on. */
  may(workload: number, start: number, now: number, slot: number, count: number): boolean {
    if (this.#limits.held[workload]) return start === now;
    const cached = this.#cached;
    const at = workload * this.#problem.locations + start;
    // The cache does not cover the last callee of a `nearest` call leaving its location.
    const mayStrandCallers = this.#limits.serves[workload] && !(cached && cached.stays[at] > count);
    if (!cached || mayStrandCallers) return this.#mayUncached(workload, start, now, slot, count);
    if (cached.version[at] !== this.#version[workload] || cached.slot[at] !== slot) {
      cached.version[at] = this.#version[workload];
      cached.slot[at] = slot;
      cached.known[at] = 0;
    }
    const bit = 1 << now;
    if ((cached.known[at] & bit) === 0) {
      const allowed = this.#allowsReplica(workload, start, now, slot);
      cached.known[at] |= bit;
      cached.allowed[at] = allowed ? cached.allowed[at] | bit : cached.allowed[at] & ~bit;
    }
    return (cached.allowed[at] & bit) !== 0;
  }

  /** Records a move without checking it. A negative count removes it. */
  change(workload: number, start: number, now: number, slot: number, count: number): void {
    if (!this.isTied(workload)) return;
    if (this.#limits.held[workload]) {
      const key = this.#movingKey(workload, start, slot);
      this.#moving.set(key, (this.#moving.get(key) ?? 0) + count);
      this.#lastHeld = Math.max(this.#lastHeld, slot);
    }
    if (start === now) return;
    if (this.#cached) this.#cached.stays[workload * this.#problem.locations + start] -= count;
    const list = this.#changes.get(workload) ?? [];
    const found = list.find((entry) => entry.start === start && entry.now === now && entry.slot === slot);
    if (found) found.count += count;
    else list.push({ start, now, slot, count });
    this.#changes.set(
      workload,
      list.filter((entry) => entry.count > 0),
    );
    this.#version[workload] += 1;
    for (const call of this.#limits.callsOf(workload)) this.#version[this.#partner(call, workload)] += 1;
  }

  /**
   * Whether all calls of a workload hold after one of its moves between locations was cancelled. The full check is skipped
   * when the set of its locations has not changed.
   */
  holdsBack(workload: number, start: number, now: number, slot = 1): boolean {
    if (this.#cached) {
      const { stays } = this.#cached;
      const at = workload * this.#problem.locations;
      const wasHere = stays[at + start] > 1;
      if (wasHere && (!this.#limits.serves[workload] || stays[at + now] > 0)) return true;
    }
    return this.holds(workload, slot);
  }

  /** Whether every call of the workload holds from a slot on. */
  holds(workload: number, slot = 1): boolean {
    return this.#limits.callsOf(workload).every((call) => this.#callHolds(call, slot));
  }

  #partner(call: number, workload: number): number {
    const { callFrom, callTo } = this.#problem;
    return callFrom[call] === workload ? callTo[call] : callFrom[call];
  }

  #movingKey(workload: number, location: number, slot: number): number {
    return (slot * this.#problem.workloads + workload) * this.#problem.locations + location;
  }

  /** `may` without the cache. */
  #mayUncached(workload: number, start: number, now: number, slot: number, count: number): boolean {
    if (start !== now && !this.#limits.serves[workload])
      return this.#allowsReplica(workload, start, now, slot);
    // A callee that leaves may strand its callers, so the move is applied and all calls are checked.
    if (start !== now) this.change(workload, start, now, slot, count);
    const holds = this.#limits.callsOf(workload).every((call) => this.#callHolds(call, slot));
    if (start !== now) this.change(workload, start, now, slot, -count);
    return holds && this.#allowsReplica(workload, start, now, slot);
  }

  /** Whether one more replica from `start` in `now` keeps every call, with all other replicas unchanged. */
  #allowsReplica(workload: number, start: number, now: number, slot: number): boolean {
    const { callFrom, callNearest } = this.#problem;
    return this.#limits.callsOf(workload).every((call) => {
      const partner = this.#partner(call, workload);
      const isCaller = callFrom[call] === workload;
      if (callNearest[call] && !isCaller) return true;
      return this.#slotsToCheck(slot, workload, partner).every((time) => {
        const others = this.#positionsAt(partner, time);
        if (callNearest[call]) return this.#limits.serve(call, start, now, others);
        return others.every(([otherStart, other]) =>
          isCaller
            ? this.#limits.allows(call, start, otherStart, now, other)
            : this.#limits.allows(call, otherStart, start, other, now),
        );
      });
    });
  }

  #callHolds(call: number, slot: number): boolean {
    const { callFrom, callTo, callNearest } = this.#problem;
    const [from, to] = [callFrom[call], callTo[call]];
    return this.#slotsToCheck(slot, from, to).every((time) => {
      const callers = this.#positionsAt(from, time);
      if (callNearest[call]) {
        const serving = this.#limits.held[to] ? this.#stationaryAt(to, time) : this.#positionsAt(to, time);
        return callers.every(([start, now]) => this.#limits.serve(call, start, now, serving));
      }
      const callees = this.#positionsAt(to, time);
      return callers.every(([start, now]) =>
        callees.every(([otherStart, other]) => this.#limits.allows(call, start, otherStart, now, other)),
      );
    });
  }

  /** The slots to check, from the given one to the last in which either workload changes location. */
  #slotsToCheck(slot: number, a: number, b: number): number[] {
    if (this.#problem.latencyIn === 'end') return [END];
    let last = Math.max(slot, this.#limits.held[b] ? this.#lastHeld : 0);
    for (const workload of [a, b])
      for (const entry of this.#changes.get(workload) ?? []) last = Math.max(last, entry.slot);
    // `Array.from` would take longer than the checks.
    const slots = [slot];
    for (let next = slot + 1; next <= last; next++) slots.push(next);
    return slots;
  }

  /** The positions of the replicas of a held workload that do not move in the slot. */
  #stationaryAt(workload: number, slot: number): Positions {
    const earlier = (this.#changes.get(workload) ?? []).filter((entry) => entry.slot < slot);
    const staying = this.#limits.startsOf(workload).filter(([start]) => {
      const gone = earlier.reduce((sum, entry) => sum + (entry.start === start ? entry.count : 0), 0);
      return this.allowance(workload, start, slot) >= gone;
    });
    return [...staying, ...earlier.map(({ start, now }) => [start, now] as const)];
  }

  #positionsAt(workload: number, time: number): Positions {
    const entries = this.#changes.get(workload);
    const starts = this.#limits.startsOf(workload);
    if (!entries || entries.length === 0) return starts;
    // Under `copies` an old copy is alive during its slot.
    const gone = this.#problem.latencyIn === 'copies' ? time - 1 : time;
    const positions: [number, number][] = [];
    for (const [start] of starts) {
      let staying = this.#limits.replicasAt(workload, start);
      for (const entry of entries) if (entry.start === start && entry.slot <= gone) staying -= entry.count;
      if (staying > 0) positions.push([start, start]);
    }
    for (const { start, now, slot } of entries) if (slot <= time) positions.push([start, now]);
    return positions;
  }
}
