import type { Problem } from '../../model/problem.ts';
import { type PathRule, pathHolds, pathRules } from '../path-latency.ts';
import type { Start } from './start.ts';

/** Replicas of a workload that go from one location to another in a slot. */
interface LocationChange {
  readonly from: number;
  readonly to: number;
  readonly slot: number;
  count: number;
}

/** Incremental check of the rule path-latency. Only moves between locations affect it, so only those are recorded. */
export class PathCounts {
  readonly #problem: Problem;
  /** The paths that each workload is on. */
  readonly #rulesOf = new Map<number, PathRule[]>();
  /** The replicas per location before slot 1, by workload. */
  readonly #before = new Map<number, Map<number, number>>();
  readonly #changes = new Map<number, LocationChange[]>();

  constructor(problem: Problem, start: Start) {
    this.#problem = problem;
    for (const rule of pathRules(problem)) {
      for (const workload of new Set(rule.workloads)) {
        const rules = this.#rulesOf.get(workload) ?? [];
        if (rules.length === 0) this.#before.set(workload, placesAfter(problem, start, workload));
        rules.push(rule);
        this.#rulesOf.set(workload, rules);
      }
    }
  }

  binds(workload: number): boolean {
    return this.#rulesOf.has(workload);
  }

  may(group: number, target: number, slot: number): boolean {
    if (!this.#affectsPath(group, target)) return true;
    this.change(group, target, slot, 1);
    const holds = this.holds(group, target, slot);
    this.change(group, target, slot, -1);
    return holds;
  }

  /** Whether the paths of the group's workload hold from a slot on, after `change`. */
  holds(group: number, target: number, slot: number): boolean {
    if (!this.#affectsPath(group, target)) return true;
    const rules = this.#rulesOf.get(this.#problem.groupWorkload[group]) ?? [];
    return rules.every((rule) => this.#slotsFrom(rule, slot).every((at) => this.#holdsAt(rule, at)));
  }

  change(group: number, target: number, slot: number, count: number): void {
    if (!this.#affectsPath(group, target)) return;
    const { groupWorkload, groupNode, location } = this.#problem;
    const [from, to] = [location[groupNode[group]], location[target]];
    const changes = this.#changes.get(groupWorkload[group]) ?? [];
    this.#changes.set(groupWorkload[group], changes);
    const at = changes.findIndex((one) => one.from === from && one.to === to && one.slot === slot);
    if (at < 0) changes.push({ from, to, slot, count });
    else {
      changes[at].count += count;
      if (changes[at].count === 0) changes.splice(at, 1);
    }
  }

  #affectsPath(group: number, target: number): boolean {
    const { groupWorkload, groupNode, location } = this.#problem;
    return location[groupNode[group]] !== location[target] && this.binds(groupWorkload[group]);
  }

  /** The slots to check: this one, and the later ones in which a workload of the path changes location. */
  #slotsFrom({ workloads }: PathRule, slot: number): number[] {
    if (this.#problem.latencyIn === 'end') return [Number.POSITIVE_INFINITY];
    const later = workloads
      .flatMap((workload) => this.#changes.get(workload) ?? [])
      .map((change) => change.slot)
      .filter((at) => at > slot);
    return [...new Set([slot, ...later])];
  }

  #holdsAt(rule: PathRule, slot: number): boolean {
    return pathHolds(
      this.#problem,
      rule,
      rule.workloads.map((workload) => this.#placesAt(workload, slot)),
    );
  }

  /** The locations that have a replica after the slot; under `latencyIn: copies`, any copy during it. */
  #placesAt(workload: number, slot: number): Iterable<number> {
    const before = this.#before.get(workload) ?? new Map<number, number>();
    const changes = this.#changes.get(workload) ?? [];
    if (changes.length === 0) return before.keys();
    const places = new Map(before);
    const isCopying = this.#problem.latencyIn === 'copies';
    for (const { from, to, slot: at, count } of changes) {
      if (at > slot) continue;
      places.set(to, (places.get(to) ?? 0) + count);
      if (at < slot || !isCopying) places.set(from, (places.get(from) ?? 0) - count);
    }
    return [...places].filter(([, count]) => count > 0).map(([place]) => place);
  }
}

/** The replicas of a workload per location before slot 1. */
function placesAfter(
  { groupStart, groupNode, location }: Problem,
  { left, arrived }: Start,
  workload: number,
): Map<number, number> {
  const places = new Map<number, number>();
  const add = (node: number, count: number) => {
    if (count > 0) places.set(location[node], (places.get(location[node]) ?? 0) + count);
  };
  for (let group = groupStart[workload]; group < groupStart[workload + 1]; group++)
    add(groupNode[group], left[group]);
  for (const [, target, , count] of arrived.get(workload) ?? []) add(target, count);
  return places;
}
