import { mayArrive, type Problem } from '../../../model/problem.ts';
import type { IndexSet } from './index-set.ts';

/** The open nodes that admit the replicas of a group, listed on demand by arrival class. */
export class Targets {
  /** Nodes tested so far. */
  evaluations = 0;
  readonly #problem: Problem;
  readonly #open: IndexSet;
  #all: (number[] | undefined)[] = [];
  /** By class * locations + location. */
  readonly #local = new Map<number, number[]>();

  constructor(problem: Problem, open: IndexSet) {
    this.#problem = problem;
    this.#open = open;
  }

  of(group: number): readonly number[] {
    return this.#all[this.#problem.arrivalClass[group]] ?? this.#list(group);
  }

  /** The targets in the location of a node. */
  near(group: number, node: number): readonly number[] {
    const { arrivalClass, location, locations } = this.#problem;
    const key = arrivalClass[group] * locations + location[node];
    let targets = this.#local.get(key);
    if (!targets) {
      targets = this.of(group).filter((other) => location[other] === location[node]);
      this.#local.set(key, targets);
      this.evaluations += this.#open.members.length >> 1;
    }
    return targets;
  }

  /** Call after opening or closing a node. */
  reset(): void {
    this.#all = [];
    this.#local.clear();
  }

  #list(group: number): number[] {
    const targets = this.#open.members.filter((node) => mayArrive(this.#problem, group, node));
    this.#all[this.#problem.arrivalClass[group]] = targets;
    this.evaluations += this.#open.members.length;
    return targets;
  }
}
