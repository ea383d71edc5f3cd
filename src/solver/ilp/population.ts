/**
 * Counts the replicas of a workload in a set of locations, as sums of move columns, for the latency rows. Replicas are
 * handled in classes: all of a workload, or those that started in one location.
 */
import type { Draft } from './draft.ts';
import { addTaken } from './moves.ts';
import { Sum } from './sum.ts';

export interface ReplicaClass {
  readonly workload: number;
  /** The location where they all started; undefined if the class is the whole workload. */
  readonly start: number | undefined;
  readonly groups: readonly number[];
  /** The number of replicas. */
  readonly size: number;
}

/** Locations `from` of one class that are all related to the same locations `to` of another. */
interface RelatedLocations {
  readonly from: readonly number[];
  readonly to: readonly number[];
}

export class Population {
  readonly #draft: Draft;
  /** Whether `latencyIn` is `copies`, where a moving replica is in both its old and its new location during its slot. */
  readonly #copies: boolean;
  readonly #classes = new Map<string, ReplicaClass[]>();
  readonly #present = new Map<string, Sum>();

  constructor(draft: Draft, copies = draft.problem.latencyIn === 'copies' && !draft.relaxed) {
    this.#draft = draft;
    this.#copies = copies;
  }

  /** The replicas of a workload as one class, or one class per start location. */
  classes(workload: number, split: boolean): ReplicaClass[] {
    const key = `${workload} ${split}`;
    const classes = this.#classes.get(key) ?? this.#classesOf(workload, split);
    this.#classes.set(key, classes);
    return classes;
  }

  /** The number of pairs of groups of two workloads, which is the cost of comparing their start locations. */
  startPairs(workload: number, other: number): number {
    const { groupStart } = this.#draft.problem;
    return (groupStart[workload + 1] - groupStart[workload]) * (groupStart[other + 1] - groupStart[other]);
  }

  #classesOf(workload: number, split: boolean): ReplicaClass[] {
    const { groupStart, groupNode, groupCount, location } = this.#draft.problem;
    const members = new Map<number | undefined, number[]>();
    for (let group = groupStart[workload]; group < groupStart[workload + 1]; group++) {
      const start = split ? location[groupNode[group]] : undefined;
      members.set(start, [...(members.get(start) ?? []), group]);
    }
    return Array.from(members, ([start, groups]) => ({
      workload,
      start,
      groups,
      size: groups.reduce((sum, group) => sum + groupCount[group], 0),
    }));
  }

  /** Whether `hasOne` needs no column, because the class has one replica or cannot move. */
  needsNoColumn({ size, groups }: ReplicaClass): boolean {
    return size === 1 || groups.every((group) => this.#draft.moves.leaving[group].length === 0);
  }

  /** Partitions the locations of one class by the set of the other class's locations that they are related to. */
  alike(
    one: ReplicaClass,
    other: ReplicaClass,
    related: (place: number, other: number) => boolean,
  ): RelatedLocations[] {
    const others = this.places(other);
    const alike = new Map<string, { from: number[]; to: number[] }>();
    const places = this.places(one);
    this.#draft.program.effort(places.length * others.length);
    for (const place of places) {
      const to = others.filter((candidate) => related(place, candidate));
      const key = to.join();
      const entry = alike.get(key) ?? { from: [], to };
      entry.from.push(place);
      alike.set(key, entry);
    }
    return [...alike.values()];
  }

  /** The locations that the class starts in or can move to, sorted. */
  places({ groups }: ReplicaClass): number[] {
    const { problem, moves } = this.#draft;
    const places = new Set<number>();
    for (const group of groups) {
      places.add(problem.location[problem.groupNode[group]]);
      for (const { target } of moves.leaving[group]) places.add(problem.location[target]);
    }
    return [...places].sort((a, b) => a - b);
  }

  /**
   * The replicas of a class that are in these locations after the slot. Under `copies`, those with any copy there
   * during the slot, each counted once.
   */
  alive(replicas: ReplicaClass, places: readonly number[], slot: number): Sum {
    const left = this.#copies ? slot - 1 : slot;
    const sum = new Sum();
    for (const { count, isInside, inward, outward } of this.#members(replicas, places)) {
      if (isInside) addTaken(sum.addConstant(count), outward, 1, left, -1);
      else addTaken(sum, inward, 1, slot, 1);
    }
    return sum;
  }

  /** Like `alive`, but under `copies` without the replicas that move in the slot. */
  staying(replicas: ReplicaClass, places: readonly number[], slot: number): Sum {
    if (!this.#copies) return this.alive(replicas, places, slot);
    const sum = new Sum();
    for (const { count, isInside, inward, outward } of this.#members(replicas, places)) {
      if (isInside) addTaken(addTaken(sum.addConstant(count), outward, 1, slot, -1), inward, slot, slot, -1);
      else addTaken(sum, inward, 1, slot - 1, 1);
    }
    return sum;
  }

  /**
   * For each group of the class: whether it starts in these locations, and its routes that end inside and outside
   * them.
   */
  #members({ groups }: ReplicaClass, places: readonly number[]) {
    const { problem, moves, program } = this.#draft;
    const within = new Set(places);
    const isWithin = (node: number) => within.has(problem.location[node]);
    return groups.map((group) => {
      const routes = moves.leaving[group];
      program.effort(routes.length);
      return {
        count: problem.groupCount[group],
        isInside: isWithin(problem.groupNode[group]),
        inward: routes.filter(({ target }) => isWithin(target)),
        outward: routes.filter(({ target }) => !isWithin(target)),
      };
    });
  }

  /**
   * An expression that is 1 if `alive` is positive. It takes a binary column unless the class has one replica or is
   * fixed.
   */
  hasOne(replicas: ReplicaClass, places: readonly number[], slot: number): Sum {
    const key = `${replicas.workload} ${replicas.start} ${slot} ${places.join()}`;
    const present = this.#present.get(key) ?? this.#presence(replicas, places, slot);
    this.#present.set(key, present);
    return present;
  }

  #presence(replicas: ReplicaClass, places: readonly number[], slot: number): Sum {
    const alive = this.alive(replicas, places, slot);
    if (replicas.size === 1) return alive;
    if (alive.terms.size === 0) return new Sum().addConstant(Math.min(alive.constant, 1));
    const { program } = this.#draft;
    const column = program.column(1);
    program.indicate(alive, replicas.size, column);
    return new Sum().add(column, 1);
  }
}
