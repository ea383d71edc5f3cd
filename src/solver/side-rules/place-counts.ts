import type { Problem } from '../../model/problem.ts';
import { shift } from '../bill/communication.ts';
import type { Counts } from '../core/routing.ts';
import type { Start } from './start.ts';

/** A rule on where the replicas of several workloads are. */
export interface PlaceRule {
  readonly workloads: readonly number[];
  /** Judges one slot by the replicas of each workload after it and before it. */
  holds(after: (workload: number) => Counts, before: (workload: number) => Counts): boolean;
}

/** Rules that look at the same kind of place: locations, zones or nodes. */
export interface PlaceRules {
  /** [node] */
  readonly placeOf: Int32Array;
  readonly rules: readonly PlaceRule[];
  /** Whether they need to hold only after the last slot. */
  readonly isOfEnd?: boolean;
}

/** Replicas of a workload that go from one place to another in a slot. */
interface PlaceChange {
  readonly from: number;
  readonly to: number;
  readonly slot: number;
  count: number;
}

/** Incremental check of such rules. Only moves between places affect them, so only those are recorded. */
export class PlaceCounts {
  readonly #problem: Problem;
  readonly #placeOf: Int32Array;
  readonly #isOfEnd: boolean;
  readonly #rulesOf = new Map<number, PlaceRule[]>();
  /** The replicas per place before slot 1, by workload. */
  readonly #before = new Map<number, Map<number, number>>();
  readonly #changes = new Map<number, PlaceChange[]>();
  #queries = 0;

  constructor(problem: Problem, start: Start, { placeOf, rules: all, isOfEnd = false }: PlaceRules) {
    this.#problem = problem;
    this.#placeOf = placeOf;
    this.#isOfEnd = isOfEnd;
    for (const rule of all) {
      for (const workload of new Set(rule.workloads)) {
        const rules = this.#rulesOf.get(workload) ?? [];
        if (rules.length === 0) this.#before.set(workload, placesAfter(problem, start, workload, placeOf));
        rules.push(rule);
        this.#rulesOf.set(workload, rules);
      }
    }
  }

  takeQueries(): number {
    const queries = this.#queries;
    this.#queries = 0;
    return queries;
  }

  binds(workload: number): boolean {
    return this.#rulesOf.has(workload);
  }

  may(group: number, target: number, slot: number): boolean {
    if (!this.#matters(group, target)) return true;
    this.change(group, target, slot, 1);
    const holds = this.holds(group, target, slot);
    this.change(group, target, slot, -1);
    return holds;
  }

  /** Whether the rules of the group's workload hold from a slot on, after `change`. */
  holds(group: number, target: number, slot: number): boolean {
    if (!this.#matters(group, target)) return true;
    const rules = this.#rulesOf.get(this.#problem.groupWorkload[group]) ?? [];
    return rules.every((rule) => this.#slotsFrom(rule, slot).every((at) => this.#holdsAt(rule, at)));
  }

  change(group: number, target: number, slot: number, count: number): void {
    if (!this.#matters(group, target)) return;
    const { groupWorkload, groupNode } = this.#problem;
    const [from, to] = [this.#placeOf[groupNode[group]], this.#placeOf[target]];
    const changes = this.#changes.get(groupWorkload[group]) ?? [];
    this.#changes.set(groupWorkload[group], changes);
    const at = changes.findIndex((one) => one.from === from && one.to === to && one.slot === slot);
    if (at < 0) changes.push({ from, to, slot, count });
    else {
      changes[at].count += count;
      if (changes[at].count === 0) changes.splice(at, 1);
    }
  }

  #matters(group: number, target: number): boolean {
    const { groupWorkload, groupNode } = this.#problem;
    return this.#placeOf[groupNode[group]] !== this.#placeOf[target] && this.binds(groupWorkload[group]);
  }

  /** The slots to check: this one, and the later ones in which a workload of the rule changes its place. */
  #slotsFrom({ workloads }: PlaceRule, slot: number): number[] {
    if (this.#isOfEnd) return [Number.POSITIVE_INFINITY];
    const later = workloads
      .flatMap((workload) => this.#changes.get(workload) ?? [])
      .map((change) => change.slot)
      .filter((at) => at > slot);
    return [...new Set([slot, ...later])];
  }

  #holdsAt(rule: PlaceRule, slot: number): boolean {
    return rule.holds(
      (workload) => this.#placesAt(workload, slot),
      (workload) => this.#placesAt(workload, slot - 1),
    );
  }

  /** The replicas after the slot. */
  #placesAt(workload: number, slot: number): Counts {
    const before = this.#before.get(workload) ?? new Map<number, number>();
    const changes = this.#changes.get(workload) ?? [];
    this.#queries += before.size + changes.length;
    if (changes.length === 0) return before;
    const places = new Map(before);
    for (const { from, to, slot: at, count } of changes) {
      if (at > slot) continue;
      shift(places, to, count);
      shift(places, from, -count);
    }
    return places;
  }
}

/** The replicas of a workload per place before slot 1. */
export function placesAfter(
  { groupStart, groupNode }: Problem,
  { left, arrived }: Start,
  workload: number,
  placeOf: Int32Array,
): Map<number, number> {
  const places = new Map<number, number>();
  const add = (node: number, count: number) => {
    if (count > 0) shift(places, placeOf[node], count);
  };
  for (let group = groupStart[workload]; group < groupStart[workload + 1]; group++)
    add(groupNode[group], left[group]);
  for (const [, target, , count] of arrived.get(workload) ?? []) add(target, count);
  return places;
}
