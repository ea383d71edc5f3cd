/**
 * Runs a policy as a strategy. An iteration is one round of the policy's local search, or a part of a long one.
 *
 * Once the policy has converged, the scheduler (`scheduler.ts`) orders the moves to its placement. Targets that cannot
 * be reached are forbidden, and the policy continues from the placement that was reached. This repeats until all moves
 * are scheduled, at most MAX_PASSES times. A plan that does not lower the policy's cost is dropped, and one that breaks
 * the reserve is cut down.
 */

import type { Problem, Schedule } from '../../model/problem.ts';
import { leftToMove } from '../../model/replicas/left-to-move.ts';
import { perObject } from '../../model/values/memoized.ts';
import { decode, encode } from '../core/codec.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import type { Missing, StepResult, Strategy } from '../core/strategy.ts';
import { Placement } from './placement.ts';
import { type Aim, leastProgress, type Policy } from './policy.ts';
import { cutToReserve } from './reserve-cut.ts';
import { type Scheduled, scheduleTo } from './scheduler.ts';
import { arrived } from './target.ts';
import { triggeredAim } from './triggered.ts';

export function policyStrategy(policy: Policy): Strategy {
  const { name, summary, on } = policy;
  const aimOf = perObject(
    (problem: Problem): Aim =>
      problem.trigger ? triggeredAim(problem, problem.trigger, policy) : on(problem),
  );
  return {
    name,
    summary,
    ownCost: (problem, schedule) => aimOf(problem).cost(new Placement(problem, schedule)),
    start: () => encode({ tries: 0, closed: [], rows: EMPTY_SCHEDULE } satisfies State),
    step: (problem, bytes, work) =>
      Promise.resolve(new PolicyRun(problem, aimOf(problem), decode(bytes)).step(work)),
  };
}

type Answer = Pick<Scheduled, 'schedule' | 'missing'> & { isCut: boolean };

interface State {
  /** The times that the scheduler has run on a converged placement. */
  tries: number;
  /** The targets that the scheduler could not reach, as workload * nodes + node. */
  closed: number[];
  /** The policy's placement after its last whole round, as moves from the start. */
  rows: Schedule;
  /** A paused round: its placement, where it goes on, and the cost that it must reach. */
  round?: { rows: Schedule; next: number; goal: number } | undefined;
  /** The best answer at any pause so far, or the final one. */
  answer?: Answer;
  /** Set once the schedule is final: the work units spent on listing the moves that it lacks. */
  listing?: number;
}

const MAX_PASSES = 4;
/** The work units after which the list of unscheduled moves gets no further round. */
const MOST_LISTING_WORK = 200_000;

class PolicyRun {
  readonly #problem: Problem;
  readonly #aim: Aim;
  readonly #state: State;
  /** A plan must cost less than this. */
  readonly #ceiling: number;
  #spent = 0;

  constructor(problem: Problem, aim: Aim, state: State) {
    this.#problem = problem;
    this.#aim = aim;
    this.#state = state;
    this.#ceiling = this.#costOf(EMPTY_SCHEDULE) - (aim.leastGain ?? 0);
  }

  step(work: number): StepResult {
    const state = this.#state;
    let done = false;
    while (!done && this.#spent < work)
      done =
        state.answer && state.listing !== undefined
          ? this.#list(state.answer, state.listing)
          : this.#search();
    if (!state.answer || (!done && state.listing === undefined)) {
      const found = this.#withinReserve(this.#schedule());
      if (!state.answer || this.#costOf(found.schedule) <= this.#costOf(state.answer.schedule))
        state.answer = found;
    }
    const result = arrived(this.#problem, encode(state), { ...state.answer, work: 0 }, this.#spent);
    return {
      ...result,
      done,
      binding: state.answer.isCut ? [this.#problem.reserve ? 'reserve' : 'keepRoom'] : [],
    };
  }

  /** @returns whether the run is over */
  #search(): boolean {
    const state = this.#state;
    if (this.#improve()) return false;
    const reached = this.#schedule();
    const closed = reached.missing.map(({ workload, to }) => workload * this.#problem.nodes + to);
    state.closed = [...new Set([...state.closed, ...closed])];
    state.tries += 1;
    state.rows = reached.schedule;
    if (closed.length > 0 && state.tries < MAX_PASSES) return false;
    state.answer = this.#withinReserve(reached);
    if (state.answer.isCut || state.closed.length === 0) return true;
    Object.assign(state, { listing: 0, closed: [], rows: state.answer.schedule });
    return false;
  }

  /**
   * Looks for the moves that the policy would still make after the schedule, if no target were forbidden.
   * @returns whether the run is over
   */
  #list(answer: Answer, listed: number): boolean {
    const [state, before] = [this.#state, this.#spent];
    const goesOn = this.#improve();
    state.listing = listed + this.#spent - before;
    if (state.round || (goesOn && state.listing < MOST_LISTING_WORK)) return false;
    state.answer = { ...answer, missing: movesBetween(this.#problem, answer.schedule, state.rows) };
    return true;
  }

  /**
   * Runs a part of a round on a placement that is rebuilt from the rows. The result thus depends on the state alone.
   * @returns false after a round that saved too little, which is discarded
   */
  #improve(): boolean {
    const [problem, aim, state] = [this.#problem, this.#aim, this.#state];
    const placement = new Placement(problem, (state.round ?? state).rows, state.closed);
    const goal = state.round?.goal ?? aim.cost(placement) * (1 - leastProgress(problem));
    const next = goal > 0 ? aim.resume?.(placement, state.round?.next ?? 0, goal) : undefined;
    state.round = next === undefined ? undefined : { rows: placement.moved(), next, goal };
    const hasEnded = goal > 0 && (aim.resume ? !state.round : aim.improve(placement));
    const isBetter = hasEnded && aim.cost(placement) <= goal;
    if (isBetter) state.rows = placement.moved();
    this.#spent += Math.ceil(placement.work) + problem.groups;
    return isBetter || state.round !== undefined;
  }

  #schedule(): Scheduled {
    const { rows } = this.#state.round ?? this.#state;
    const reached = scheduleTo(this.#problem, new Placement(this.#problem, rows).wanted());
    this.#spent += reached.work;
    return this.#costOf(reached.schedule) < this.#ceiling
      ? reached
      : { ...reached, schedule: EMPTY_SCHEDULE };
  }

  #withinReserve({ schedule: whole, missing }: Scheduled): Answer {
    const { schedule: part, work } = cutToReserve(this.#problem, this.#aim, whole);
    this.#spent += work;
    const schedule = part === whole || this.#costOf(part) < this.#ceiling ? part : EMPTY_SCHEDULE;
    const isCut = schedule !== whole && this.#costOf(schedule) > this.#costOf(whole);
    return {
      schedule,
      isCut,
      missing: isCut ? cutMoves(this.#problem, this.#aim, schedule, whole) : missing,
    };
  }

  #costOf(rows: Schedule): number {
    return this.#aim.cost(new Placement(this.#problem, rows));
  }
}

/** The moves of the whole plan that would still lower the cost after its part, which may use other nodes. */
function cutMoves(problem: Problem, aim: Aim, part: Schedule, whole: Schedule): Missing[] {
  const placement = new Placement(problem, part);
  const cost = aim.cost(placement);
  const all = movesBetween(problem, part, whole);
  const gaining = all.filter((move) => placement.costAfter(move, aim.cost) < cost);
  return gaining.length > 0 ? gaining : all;
}

/** The moves from the placement after `schedule` to the one after `rows`. */
function movesBetween(problem: Problem, schedule: Schedule, rows: Schedule): Missing[] {
  const [now, wanted] = [new Placement(problem, schedule), new Placement(problem, rows)];
  return Array.from({ length: problem.workloads }, (_, workload) => {
    const [here, there] = [now.replicasOf(workload), wanted.replicasOf(workload)];
    const nodes = [...new Set([...here.keys(), ...there.keys()])].sort((a, b) => a - b);
    return leftToMove(nodes, here, there).map((move) => ({
      workload,
      ...move,
    }));
  }).flat();
}
