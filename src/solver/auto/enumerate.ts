/** The phase `enumerate`: the proof for tiny problems with final rules or local routes, which `exact` and `ilp` do not know. */
import { mayArrive, type Problem, released, type Schedule } from '../../model/problem.ts';
import { EMPTY_SCHEDULE, type ScheduleRow, toSchedule } from '../core/schedule.ts';
import type { Task } from '../core/task.ts';
import { better, evaluate, isProved, levelsOf, type Score } from '../costs/levels.ts';
import { leastSpare, scoreOf } from '../objective/objective.ts';
import { isFeasible } from '../state/feasibility.ts';
import type { Context, StageEnd } from './context.ts';
import type { Replicas } from './packing/replicas.ts';
import { offer, raiseBounds, type State } from './state.ts';
import { ENUMERATION } from './tuning.ts';

/** Work units of building the counters of one schedule, beside those per node. */
const TEST_WORK = 15;

export function* enumerateStage({ problem, replicas }: Context, state: State): Task<StageEnd> {
  const enumeration = new Enumeration(problem, replicas, state);
  let spent = 0;
  for (const work of enumeration.place(0)) {
    spent += work;
    if (spent > ENUMERATION.work) return { isLast: true };
    yield work;
  }
  const least = levelsOf(problem, enumeration.least);
  // Later levels are about the plans that are best in the first.
  const values = levelsOf(problem, scoreOf(problem, state.best));
  const isReached = problem.rebalance ? isProved(values, least) : least[0] === values[0];
  if (!problem.unopened) raiseBounds(state, isReached ? least : least.fill(0, 1));
  state.isProverDone = true;
  return { isLast: true };
}

/** Tries every final placement that could beat the incumbent, and every order of its moves. */
class Enumeration {
  /** The best score that the rules allow. The incumbent may be worse, because the search demands a cautious order. */
  least: Score;
  readonly #problem: Problem;
  readonly #replicas: Replicas;
  readonly #state: State;
  /** Of the pinned replicas and those placed so far. */
  readonly #use: Float64Array;
  readonly #hosted: Int32Array;
  readonly #targets: number[] = [];
  #limit: Score;

  constructor(problem: Problem, replicas: Replicas, state: State) {
    this.#problem = problem;
    this.#replicas = replicas;
    this.#state = state;
    this.least = this.#limit = scoreOf(problem, state.best);
    this.#use = new Float64Array(problem.use.length);
    this.#hosted = new Int32Array(problem.nodes);
    for (const [group, node] of problem.groupNode.entries()) {
      if (problem.groupMovable[group]) continue;
      this.#hosted[node] += 1;
      for (let k = 0; k < problem.resources; k++)
        this.#use[node * problem.resources + k] += problem.groupCount[group] * released(problem, group, k);
    }
  }

  /** Places a replica and all after it. */
  *place(replica: number): Task<void> {
    const problem = this.#problem;
    const { home, group, count } = this.#replicas;
    const moves = this.#targets.filter((node, i) => node !== home[i]).length;
    const price = problem.price.reduce((sum, each, node) => sum + (this.#hosted[node] > 0 ? each : 0), 0);
    yield 1 + problem.nodes / 10;
    if (price + problem.alpha * moves > levelsOf(problem, this.#limit)[0]) return;
    if (replica === count) return yield* this.#judge();
    // Replicas of a group are interchangeable.
    const first = group[replica - 1] === group[replica] ? this.#targets[replica - 1] : 0;
    for (let node = first; node < problem.nodes; node++) {
      if (node !== home[replica] && !mayArrive(problem, group[replica], node)) continue;
      this.#targets.push(node);
      if (this.#add(replica, node, 1)) yield* this.place(replica + 1);
      this.#add(replica, node, -1);
      this.#targets.pop();
    }
  }

  /** @returns whether the node can hold what it has then. An overcommitted one may keep its use. */
  #add(replica: number, node: number, count: number): boolean {
    const { resources, capacity, use } = this.#problem;
    const row = this.#replicas.rowOn(replica, node);
    let fits = true;
    this.#hosted[node] += count;
    for (let k = 0, at = node * resources; k < resources; k++, at++) {
      this.#use[at] += count * this.#replicas.amounts[row + k];
      fits &&= this.#use[at] <= Math.max(capacity[at], use[at]);
    }
    return fits;
  }

  *#judge(): Task<void> {
    const problem = this.#problem;
    const { home, group } = this.#replicas;
    const moves = this.#targets.flatMap((node, i): ScheduleRow[] =>
      node === home[i] ? [] : [[group[i], node, 1, 1]],
    );
    const atOnce = toSchedule(moves);
    const { spare, work } = leastSpare(problem, atOnce);
    yield TEST_WORK + work;
    if (!spare) return;
    const score = evaluate(problem, atOnce, spare);
    for (let { slots } = score; slots <= Math.min(moves.length, problem.maxSlots); slots++) {
      if (!better(problem, { ...score, slots }, this.#limit)) return;
      const schedule = slots === 0 ? EMPTY_SCHEDULE : yield* this.#order([], moves, 1, slots);
      if (!schedule) continue;
      if (better(problem, { ...score, slots }, this.least)) this.least = { ...score, slots };
      yield* offer(problem, this.#state, schedule);
      this.#limit = scoreOf(problem, this.#state.best);
      return;
    }
  }

  /** A feasible schedule that makes the waiting moves in the slots from `slot` to `last`, none of them empty. */
  *#order(
    done: ScheduleRow[],
    waiting: ScheduleRow[],
    slot: number,
    last: number,
  ): Task<Schedule | undefined> {
    const problem = this.#problem;
    const all = 2 ** waiting.length - 1;
    for (let bits = slot === last ? all : 1; bits <= (slot === last ? all : all - 1); bits++) {
      const chosen = waiting.filter((_, i) => bits & (1 << i));
      const rows = [...done, ...chosen.map(([group, node]): ScheduleRow => [group, node, slot, 1])];
      const schedule = toSchedule(rows);
      yield TEST_WORK + problem.nodes;
      if (slot === last) return isFeasible(problem, schedule) ? schedule : undefined;
      // These two rules are about the end alone, so they may fail before it.
      if (problem.latencyIn !== 'end' && !isFeasible({ ...problem, floors: [] }, schedule)) continue;
      const rest = waiting.filter((_, i) => !(bits & (1 << i)));
      const found = yield* this.#order(rows, rest, slot + 1, last);
      if (found) return found;
    }
    return undefined;
  }
}
