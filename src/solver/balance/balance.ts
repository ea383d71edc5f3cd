/** Among the plans with the same bill, moves and slots, looks for the one with the safest placement. */
import type { ResolvedOptions } from '../../model/options.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { preferenceScale } from '../../model/scheduling/preference-scale.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { endStateOf } from '../end-state.ts';
import type { IsFixed } from '../group-finder.ts';
import { evaluate } from '../levels.ts';
import { hasFinalRules, rankOf, sparesSuffice } from '../objective.ts';
import { fitsNodes } from '../room/fit-nodes.ts';
import { isFeasible } from '../state/feasibility.ts';
import type { Outcome } from '../strategy.ts';
import { type Change, Changes } from './changes.ts';
import { Imbalance, LARGE_GAIN } from './imbalance.ts';

/** Work units. After a search that was cut short, the moves add at most a share of its work. */
const WORK = { base: 20_000, perMove: 1500, most: 400_000, cutShare: 0.1 };
/** Small gains seldom survive the test of a tight reserve, so under one they get no more work than this. */
const SMALL_GAINS_WORK = 80_000;
/** The measure keeps counts by workload and node. Beyond this many, it would take too much memory. */
const MOST_CELLS = 2_000_000;

/** @param isFixed if given, only the other moves change, and only to keep a preference */
export function balanced<Found extends Outcome>(
  problem: Problem,
  snapshot: Snapshot,
  options: ResolvedOptions,
  found: Found,
  isFixed?: IsFixed,
): Found {
  const isFree = options.strategy === 'auto' && !options.target && !options.makeRoom;
  if (!isFree || found.schedule.length === 0 || problem.workloads * problem.nodes > MOST_CELLS) return found;
  if (isFixed && preferenceScale(snapshot, { preferencePrice: '0' }).weight === 0n) return found;
  const search = new Balancer(problem, found, new Imbalance(problem, snapshot, options));
  return { ...found, schedule: search.run(isFixed) };
}

class Balancer {
  readonly #problem: Problem;
  readonly #changes: Changes;
  /** What must not change in the end state. */
  readonly #end: string;
  #best: Schedule;
  #budget: number;

  constructor(problem: Problem, { schedule, stoppedBy, work }: Outcome, measure: Imbalance) {
    this.#problem = problem;
    this.#changes = new Changes(problem, schedule, measure);
    this.#best = schedule;
    this.#end = this.#endOf(schedule);
    const allowed = stoppedBy === 'work-limit' || stoppedBy === 'stopped' ? WORK.cutShare * work : Infinity;
    this.#budget = Math.min(
      WORK.most,
      WORK.base + Math.min(allowed, WORK.perMove * evaluate(problem, schedule).moves),
    );
  }

  /** Large gains come first, since the budget may run out. */
  run(isFixed?: IsFixed): Schedule {
    const changes = this.#changes;
    this.#improve(changes.retargets(isFixed), LARGE_GAIN);
    if (isFixed) return this.#best;
    let forSmallGains = hasFinalRules(this.#problem) ? SMALL_GAINS_WORK : this.#budget;
    for (let round = 0; round < 3; round++) {
      const before = this.#best;
      this.#improve(changes.exchanges(), LARGE_GAIN);
      const untouched = Math.max(0, this.#left - forSmallGains);
      this.#improve(changes.retargets(), 1, untouched);
      forSmallGains = this.#left - untouched;
      this.#improve(changes.retargets(), LARGE_GAIN);
      if (this.#best === before) break;
    }
    return this.#best;
  }

  get #left(): number {
    return this.#budget - this.#changes.work;
  }

  /**
   * The test of the reserve is slow, so it runs once per batch. A batch that fails is tried again in parts.
   * @param untouched the work units to leave
   */
  #improve(batch: readonly Change[], leastGain: number, untouched = 0): void {
    const mark = this.#changes.mark();
    const made = batch.filter((change) => this.#left > untouched && change(leastGain));
    if (made.length === 0 || this.#accept()) return;
    this.#changes.rollBack(mark);
    if (made.length === 1) return;
    this.#improve(made.slice(0, made.length >> 1), leastGain, untouched);
    this.#improve(made.slice(made.length >> 1), leastGain, untouched);
  }

  #accept(): boolean {
    const [problem, schedule] = [this.#problem, this.#changes.schedule()];
    const { isEnough, work } = sparesSuffice(problem, schedule, endStateOf(problem, this.#best).spare);
    this.#budget -= problem.groups + work;
    if (!isEnough || !isFeasible(problem, schedule) || !fitsNodes(problem, schedule)) return false;
    this.#budget -= endStateOf(problem, schedule).work;
    if (this.#endOf(schedule) !== this.#end) return false;
    this.#best = schedule;
    return true;
  }

  #endOf(schedule: Schedule): string {
    const end = endStateOf(this.#problem, schedule);
    return JSON.stringify([rankOf(this.#problem, end), end.places.length]);
  }
}
