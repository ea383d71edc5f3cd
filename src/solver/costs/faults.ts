/** The objective of the option `rebalance`, kept up to date as replicas move, and its lower bounds. */

import { FAULT, FAULTS } from '../../model/options/objective.ts';
import type { EvenSpread, MissedLimit } from '../../model/problem/objective-terms.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { memoized, perObject } from '../../model/values/memoized.ts';
import { shift } from '../bill/communication.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../core/schedule.ts';
import { sum } from '../core/sum.ts';
import { MissedLimits, missedLimits } from './missed-limits.ts';

export function groupsOf({ groupStart }: Problem, workload: number): number[] {
  return Array.from(
    { length: groupStart[workload + 1] - groupStart[workload] },
    (_, i) => groupStart[workload] + i,
  );
}

/** The replicas of one spread by domain. */
class Tally {
  readonly spread: EvenSpread;
  readonly counts = new Map<number, number>();
  /** How many domains have each count. */
  readonly #sizes: Map<number, number>;
  readonly #atStart: number;
  #inside = 0;

  constructor(problem: Problem, spread: EvenSpread) {
    this.spread = spread;
    this.#sizes = new Map([[0, spread.domains]]);
    for (const group of spread.counted.flatMap((workload) => groupsOf(problem, workload)))
      this.add(problem.groupNode[group], problem.groupCount[group]);
    this.#atStart = this.#inside;
  }

  add(node: number, count: number): void {
    const domain = this.spread.domainOf[node];
    if (domain < 0) return;
    const before = this.counts.get(domain) ?? 0;
    shift(this.#sizes, before, -1);
    shift(this.#sizes, before + count, 1);
    shift(this.counts, domain, count);
    this.#inside += count;
  }

  /** The fewest replicas that must move for the spread to hold. Leaving its domains does not help a replica. */
  get faults(): number {
    const strays = Math.max(0, this.#atStart - this.#inside);
    return movesToEven(this.spread, this.#inside + strays, this.#sizes, this.#sizes, strays);
  }
}

type Sizes = Iterable<readonly [count: number, domains: number]>;

/**
 * An even placement has between `low` and `low + maxSkew` replicas in each domain. One move takes one replica from a
 * domain above that range, and gives one to a domain below it.
 */
function movesToEven(
  { domains, maxSkew }: EvenSpread,
  replicas: number,
  givers: Sizes,
  takers: Sizes,
  strays = 0,
): number {
  let least = Infinity;
  for (let low = Math.max(0, Math.ceil(replicas / domains) - maxSkew); low * domains <= replicas; low++) {
    let [above, below] = [strays, 0];
    for (const [count, times] of givers) above += times * Math.max(0, count - low - maxSkew);
    for (const [count, times] of takers) below += times * Math.max(0, low - count);
    least = Math.min(least, Math.max(above, below));
  }
  return least;
}

export class Faults {
  readonly #problem: Problem;
  readonly #missed: MissedLimits;
  /** In the order of `FAULTS`. */
  readonly counts: number[] = FAULTS.map(() => 0);
  /** The limits that are missed at the start. */
  readonly limits: readonly MissedLimit[];
  /** [workload] */
  readonly limitsOf: readonly MissedLimit[][];
  readonly talliesOf: readonly Tally[][];
  /** Replicas by location. Kept up to date only for the workloads of `limits`. */
  readonly placed: readonly Map<number, number>[];

  constructor(problem: Problem, schedule: Schedule = EMPTY_SCHEDULE) {
    this.#problem = problem;
    this.limits = problem.limitRepair?.limits ?? missedLimits(problem);
    this.#missed = new MissedLimits(problem, this.limits);
    this.placed = this.#missed.placed;
    this.limitsOf = this.#missed.limitsOf;
    this.talliesOf = problem.workloadNames.map(() => []);
    this.counts[FAULT.missedLimits] = this.limits.length;
    for (const spread of problem.rebalance ?? []) {
      const tally = new Tally(problem, spread);
      this.counts[spread.fault] += tally.faults;
      for (const workload of spread.counted) this.talliesOf[workload].push(tally);
    }
    for (const [group, target, , count] of rowsOf(schedule)) this.change(group, target, count);
  }

  /** Moves replicas of a group from their start node to a target. A negative count moves them back. */
  change(group: number, target: number, count: number): void {
    const { groupWorkload, groupNode, location } = this.#problem;
    const [workload, source] = [groupWorkload[group], groupNode[group]];
    for (const tally of this.talliesOf[workload]) {
      const before = tally.faults;
      tally.add(source, -count);
      tally.add(target, count);
      this.counts[tally.spread.fault] += tally.faults - before;
    }
    this.#missed.shift(workload, location[source], location[target], count);
    this.counts[FAULT.missedLimits] = this.#missed.missed.size;
  }
}

const countsIn = perObject((problem: Problem) =>
  perObject((schedule: Schedule) => new Faults(problem, schedule).counts),
);

/** The faults after a schedule. A search asks about its best one at every pause, and counting visits every replica. */
export function faultsAfter(problem: Problem, schedule: Schedule): number[] {
  return [...countsIn(problem)(schedule)];
}

interface LeastFaults {
  readonly counts: readonly number[];
  /** A bound for the plans that reach all these counts. */
  readonly moves: number;
}

/** The faults that no plan removes, even if capacity and the rules between replicas allowed every move. */
export const leastFaults = perObject(boundFaults);

function boundFaults(problem: Problem): LeastFaults {
  const { limits, talliesOf } = new Faults(problem);
  const counts = FAULTS.map(() => 0);
  const isPinned = (workload: number): boolean =>
    groupsOf(problem, workload).every((group) => !problem.groupMovable[group]);
  counts[FAULT.missedLimits] = limits.filter(({ workloads }) => workloads.every(isPinned)).length;
  const reachIn = memoized((domainOf: Int32Array) =>
    memoized((classes: string) => reachOf(problem, domainOf, JSON.parse(classes))),
  );
  // A move removes at most one fault of each spread. So only the spreads of different workloads add up.
  const ofWorkload = talliesOf.map(() => 0);
  let ofShared = Math.sign(limits.length - counts[FAULT.missedLimits]);
  for (const tally of new Set(talliesOf.flat())) {
    const { fault, counted } = tally.spread;
    const least = tally.faults > 0 ? leastOf(problem, tally, reachIn(tally.spread.domainOf)) : 0;
    counts[fault] += least;
    if (counted.length > 1) ofShared = Math.max(ofShared, tally.faults - least);
    else ofWorkload[counted[0]] = Math.max(ofWorkload[counted[0]], tally.faults - least);
  }
  return { counts, moves: Math.max(ofShared, sum(ofWorkload)) };
}

/** The domains that replicas of some arrival classes may enter. Most workloads share their classes with others. */
interface Reach {
  /** For each class, 1 for these domains, and their number. */
  readonly entered: readonly { readonly isOpen: Uint8Array; readonly size: number }[];
  /** One domain for each set of classes that may enter, with the number of such domains. */
  readonly samples: readonly (readonly [domain: number, times: number])[];
}

function reachOf({ arrivable, nodes }: Problem, domainOf: Int32Array, classes: readonly number[]): Reach {
  const domains = 1 + domainOf.reduce((most, domain) => Math.max(most, domain), -1);
  const entered = classes.map((each) => {
    const isOpen = new Uint8Array(domains);
    for (let node = 0; node < nodes; node++)
      if (domainOf[node] >= 0 && arrivable[each * nodes + node] === 1) isOpen[domainOf[node]] = 1;
    return { isOpen, size: isOpen.reduce((size, one) => size + one, 0) };
  });
  const alike = Map.groupBy(Array(domains).keys(), (domain) =>
    entered.reduce((key, { isOpen }) => key + isOpen[domain], ''),
  );
  return { entered, samples: Array.from(alike.values(), (some) => [some[0], some.length] as const) };
}

/** A domain keeps the replicas that cannot leave it, and gains at most those that may enter it. */
function leastOf(
  problem: Problem,
  { spread, counts, faults }: Tally,
  reach: (classes: string) => Reach,
): number {
  const { groupNode, groupCount, groupMovable, arrivalClass } = problem;
  const { domainOf, counted } = spread;
  const movable = counted.flatMap((w) => groupsOf(problem, w)).filter((group) => groupMovable[group]);
  if (movable.some((group) => domainOf[groupNode[group]] < 0)) return 0;
  const byClass = Map.groupBy(movable, (group) => arrivalClass[group]);
  const { entered, samples } = reach(JSON.stringify([...byClass.keys()]));
  const fewest = new Map(counts);
  const free = Array.from(byClass.values(), (alike, i) => {
    const leaving = alike.filter((group) => entered[i].size > entered[i].isOpen[domainOf[groupNode[group]]]);
    for (const group of leaving) shift(fewest, domainOf[groupNode[group]], -groupCount[group]);
    return sum(leaving.map((group) => groupCount[group]));
  });
  const gainOf = (domain: number): number =>
    sum(free.map((replicas, i) => replicas * entered[i].isOpen[domain]));
  const takers = new Map<number, number>();
  for (const [domain, times] of samples) shift(takers, gainOf(domain), times);
  for (const [domain, count] of counts) {
    shift(takers, gainOf(domain), -1);
    shift(takers, gainOf(domain) + count, 1);
  }
  const givers: Sizes = Array.from(fewest.values(), (count) => [count, 1] as const);
  return Math.max(faults - sum(free), movesToEven(spread, sum([...counts.values()]), givers, takers));
}
