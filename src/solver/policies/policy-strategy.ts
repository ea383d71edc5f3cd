import type { Problem, Schedule } from '../../model/problem.ts';
import { leftToMove } from '../../model/replicas/left-to-move.ts';
import { EMPTY_SCHEDULE } from '../schedule.ts';
import type { StepResult, Strategy } from '../strategy.ts';
import type { Missing } from './pending-moves.ts';
import { Placement } from './placement.ts';
import { type Aim, leastProgress, type Policy } from './policy.ts';
import { reach } from './reach.ts';
import { arrived } from './target.ts';

/**
 * A policy as a strategy. Its rounds are the iterations; when it wants nothing more, the one scheduler (`reach.ts`) says how far the
 * placement can be reached. What can't be is closed to the policy, which goes on from there, until all that it wants is reached or
 * the scheduler has been asked often enough. A plan that does not lower the policy's cost is not made.
 */
export function policyStrategy({ name, summary, on }: Policy): Strategy {
  const aims = new WeakMap<Problem, Aim>();
  return {
    name,
    summary,
    start: () => encode({ tries: 0, closed: [], rows: EMPTY_SCHEDULE }),
    step: (problem, bytes, work) => {
      const aim = aims.get(problem) ?? on(problem);
      aims.set(problem, aim);
      return Promise.resolve(step(problem, aim, decode(bytes), work));
    },
  };
}

interface State {
  /** Times that the scheduler has been asked. */
  tries: number;
  /** Where the scheduler found no way to, [workload * nodes + node]. */
  closed: number[];
  /** How far the policy has got, as moves from the start. */
  rows: Schedule;
}

const MOST_TRIES = 4;

function step(problem: Problem, aim: Aim, before: State, work: number): StepResult {
  const state = { ...before };
  const costOf = (rows: Schedule) => aim.cost(new Placement(problem, rows));
  const staying = costOf(EMPTY_SCHEDULE);
  const ask = () => {
    const reached = reach(problem, new Placement(problem, state.rows).wanted());
    return costOf(reached.schedule) < staying ? reached : { ...reached, schedule: EMPTY_SCHEDULE };
  };
  let spent = 0;
  while (spent < work) {
    const round = oneRound(problem, aim, state.rows, state.closed);
    spent += round.work;
    if (round.rows) {
      state.rows = round.rows;
      continue;
    }
    const reached = ask();
    spent += reached.work;
    state.tries += 1;
    state.rows = reached.schedule;
    if (reached.missing.length === 0 || state.tries === MOST_TRIES) {
      const isWhole = state.closed.length + reached.missing.length === 0;
      const missing = isWhole ? [] : wishes(problem, aim, reached.schedule);
      return arrived(problem, encode(state), { ...reached, missing }, spent);
    }
    const closed = reached.missing.map(({ workload, to }) => workload * problem.nodes + to);
    state.closed = [...new Set([...state.closed, ...closed])];
  }
  const reached = ask();
  return {
    ...arrived(problem, encode(state), reached, spent + reached.work),
    done: false,
  };
}

/**
 * Each round starts from where the last one ended as if all had moved there, so that nothing depends on how that came about: who is
 * asked again after the plan finds nothing better either.
 * @returns no rows where the policy leaves everything as it is
 */
function oneRound(problem: Problem, aim: Aim, rows: Schedule, closed: readonly number[]) {
  const placement = new Placement(problem, rows, closed);
  const cost = aim.cost(placement);
  const isBetter =
    cost > 0 && aim.improve(placement) && aim.cost(placement) <= cost * (1 - leastProgress(problem));
  return {
    rows: isBetter ? placement.moved() : undefined,
    work: Math.ceil(placement.work) + problem.groups,
  };
}

/** What the policy would still move if there were a way. */
function wishes(problem: Problem, aim: Aim, schedule: Schedule): Missing[] {
  let rows = schedule;
  for (let next: Schedule | undefined = rows; next; next = oneRound(problem, aim, rows, []).rows) rows = next;
  const [now, wanted] = [new Placement(problem, schedule), new Placement(problem, rows)];
  const countsOf = (placement: Placement, workload: number) =>
    new Map(placement.nodesOf(workload).map((node, i) => [node, placement.countsOf(workload)[i]]));
  return Array.from({ length: problem.workloads }, (_, workload) => {
    const [here, there] = [countsOf(now, workload), countsOf(wanted, workload)];
    const nodes = [...new Set([...here.keys(), ...there.keys()])].sort((a, b) => a - b);
    return leftToMove(nodes, here, there).map((move) => ({
      workload,
      ...move,
    }));
  }).flat();
}

/** Whole numbers that doubles hold, then the rows. */
function encode({ tries, closed, rows }: State): Uint8Array {
  return new Uint8Array(Float64Array.from([tries, closed.length, ...closed, ...rows]).buffer);
}

function decode(state: Uint8Array): State {
  // A copy: stored bytes need not lie on a multiple of eight.
  const [tries, count, ...rest] = new Float64Array(state.slice().buffer);
  return {
    tries,
    closed: rest.slice(0, count),
    rows: Int32Array.from(rest.slice(count)),
  };
}
