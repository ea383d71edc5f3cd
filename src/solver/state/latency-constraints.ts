import type { Problem } from '../../model/problem.ts';
import { LatencyLimits } from './latency-limits.ts';

/** Replicas of a workload that started in one location and are moved to another one. */
interface Crossing {
  readonly start: number;
  readonly now: number;
  readonly slot: number;
  count: number;
}

/** Cached answers for the replicas of a workload that start in a location, [workload * locations + start]. */
interface Cached {
  /** The version and slot that the answers are for. `known` and `allowed` have one bit per target location. */
  readonly stamp: Int32Array;
  readonly slot: Int32Array;
  readonly known: Int32Array;
  readonly allowed: Int32Array;
  /** How many of them never leave the location. */
  readonly stays: Int32Array;
}

/** Where replicas of a workload are at some time: pairs [start location, location now]. */
type Classes = readonly (readonly [start: number, now: number])[];

/** After the last slot. */
const END = Number.POSITIVE_INFINITY;
/** Locations that fit into the bits of one word. */
const MOST_CACHED_LOCATIONS = 31;
const MOST_CACHED = 4_000_000;

/**
 * The rule latency for a schedule under construction. Only moves between locations can break it, so only those are
 * recorded, per workload.
 *
 * `may` is stricter than the rule in one case: under `copies`, the callee of a `nearest` call never changes location, and one of its
 * replicas per location stays put in each slot, because callers need a callee that is not moving.
 */
export class LatencyConstraints {
  readonly #problem: Problem;
  readonly #limits: LatencyLimits;
  readonly #crossings = new Map<number, Crossing[]>();
  /** Moves of held workloads, keyed by workload, location and slot. */
  readonly #moving = new Map<number, number>();
  /** A version that changes when the workload or one of its partners changes location, [workload]. */
  readonly #stamp: Int32Array;
  readonly #cached: Cached | undefined;
  /** The last slot in which a held workload has ever moved. */
  #lastHeld = 0;

  constructor(problem: Problem) {
    this.#problem = problem;
    this.#limits = new LatencyLimits(problem);
    this.#stamp = new Int32Array(problem.workloads).fill(1);
    const size = problem.workloads * problem.locations;
    if (problem.locations > MOST_CACHED_LOCATIONS || size > MOST_CACHED) return;
    const list = () => new Int32Array(size);
    this.#cached = { stamp: list(), slot: list(), known: list(), allowed: list(), stays: list() };
    const { groupWorkload, groupNode, groupCount, locations, location } = problem;
    for (let group = 0; group < problem.groups; group++)
      this.#cached.stays[groupWorkload[group] * locations + location[groupNode[group]]] += groupCount[group];
  }

  /** Whether a limited call ties the workload to another one. */
  isTied(workload: number): boolean {
    return this.#limits.callsOf(workload).length > 0;
  }

  /** How many more replicas may move within the location in the slot. */
  allowance(workload: number, location: number, slot: number): number {
    if (!this.#limits.held[workload]) return Number.POSITIVE_INFINITY;
    const replicas = this.#limits.replicasAt(workload, location);
    return replicas - 1 - (this.#moving.get(this.#movingKey(workload, location, slot)) ?? 0);
  }

  /** Whether so many replicas that started in a location may be in another one (or back) from a slot on. */
  may(workload: number, start: number, now: number, slot: number, count: number): boolean {
    if (this.#limits.held[workload]) return start === now;
    const cached = this.#cached;
    const at = workload * this.#problem.locations + start;
    const leavesNobody = this.#limits.serves[workload] && !(cached && cached.stays[at] > count);
    if (!cached || leavesNobody) return this.#mayIn(workload, start, now, slot, count);
    if (cached.stamp[at] !== this.#stamp[workload] || cached.slot[at] !== slot) {
      cached.stamp[at] = this.#stamp[workload];
      cached.slot[at] = slot;
      cached.known[at] = 0;
    }
    const bit = 1 << now;
    if ((cached.known[at] & bit) === 0) {
      const allowed = this.#mayBe(workload, start, now, slot);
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
    const list = this.#crossings.get(workload) ?? [];
    const found = list.find((entry) => entry.start === start && entry.now === now && entry.slot === slot);
    if (found) found.count += count;
    else list.push({ start, now, slot, count });
    this.#crossings.set(
      workload,
      list.filter((entry) => entry.count > 0),
    );
    this.#stamp[workload] += 1;
    for (const call of this.#limits.callsOf(workload)) this.#stamp[this.#partner(call, workload)] += 1;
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

  /** Whether every call of the workload holds in every slot that counts, from one on. */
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

  #mayIn(workload: number, start: number, now: number, slot: number, count: number): boolean {
    if (start !== now && !this.#limits.serves[workload]) return this.#mayBe(workload, start, now, slot);
    // A callee that leaves may strand its callers, so the move is applied and all calls are checked.
    if (start !== now) this.change(workload, start, now, slot, count);
    const holds = this.#limits.callsOf(workload).every((call) => this.#callHolds(call, slot));
    if (start !== now) this.change(workload, start, now, slot, -count);
    return holds && this.#mayBe(workload, start, now, slot);
  }

  /** Whether one more replica from `start` in `now` keeps every call, with all other replicas unchanged. */
  #mayBe(workload: number, start: number, now: number, slot: number): boolean {
    const { callFrom, callNearest } = this.#problem;
    return this.#limits.callsOf(workload).every((call) => {
      const partner = this.#partner(call, workload);
      const isCaller = callFrom[call] === workload;
      if (callNearest[call] && !isCaller) return true;
      return this.#times(slot, workload, partner).every((time) => {
        const others = this.#classesAt(partner, time);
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
    return this.#times(slot, from, to).every((time) => {
      const callers = this.#classesAt(from, time);
      if (callNearest[call]) {
        const serving = this.#limits.held[to] ? this.#restingAt(to, time) : this.#classesAt(to, time);
        return callers.every(([start, now]) => this.#limits.serve(call, start, now, serving));
      }
      const callees = this.#classesAt(to, time);
      return callers.every(([start, now]) =>
        callees.every(([otherStart, other]) => this.#limits.allows(call, start, otherStart, now, other)),
      );
    });
  }

  /** The slots to check, from the given one to the last in which either workload changes location. */
  #times(slot: number, a: number, b: number): number[] {
    if (this.#problem.latencyIn === 'end') return [END];
    let last = Math.max(slot, this.#limits.held[b] ? this.#lastHeld : 0);
    for (const workload of [a, b])
      for (const entry of this.#crossings.get(workload) ?? []) last = Math.max(last, entry.slot);
    return Array.from({ length: last - slot + 1 }, (_, i) => slot + i);
  }

  /** The replicas of a held workload that do not move in the slot. */
  #restingAt(workload: number, slot: number): Classes {
    const earlier = (this.#crossings.get(workload) ?? []).filter((entry) => entry.slot < slot);
    const staying = this.#limits.startsOf(workload).filter(([start]) => {
      const gone = earlier.reduce((sum, entry) => sum + (entry.start === start ? entry.count : 0), 0);
      return this.allowance(workload, start, slot) >= gone;
    });
    return [...staying, ...earlier.map(({ start, now }) => [start, now] as const)];
  }

  #classesAt(workload: number, time: number): Classes {
    const entries = this.#crossings.get(workload);
    const starts = this.#limits.startsOf(workload);
    if (!entries || entries.length === 0) return starts;
    // Under `copies` an old copy is alive during its slot.
    const gone = this.#problem.latencyIn === 'copies' ? time - 1 : time;
    const classes: [number, number][] = [];
    for (const [start] of starts) {
      let staying = this.#limits.replicasAt(workload, start);
      for (const entry of entries) if (entry.start === start && entry.slot <= gone) staying -= entry.count;
      if (staying > 0) classes.push([start, start]);
    }
    for (const { start, now, slot } of entries) if (slot <= time) classes.push([start, now]);
    return classes;
  }
}
