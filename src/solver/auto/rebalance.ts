/** The phase `rebalance`, for the options `rebalance` and `repair`: it visits each missed limit and each workload in turn, until none improves. */

import { FAULT } from '../../model/options/objective.ts';
import type { Schedule } from '../../model/problem.ts';
import { meetLimit } from '../balance/meet-limit.ts';
import { Rebalancing } from '../balance/rebalancing.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import type { Task } from '../core/task.ts';
import { leastFaults } from '../costs/faults.ts';
import { better, evaluate, isProved } from '../costs/levels.ts';
import { endStateOf } from '../objective/end-state.ts';
import { fitsNodes } from '../objective/fit-nodes.ts';
import { greedilyRepaired } from '../search/index.ts';
import type { Context, StageEnd } from './context.ts';
import { greedyPlan } from './greedy.ts';
import { initialState, offer, raiseBounds, type State } from './state.ts';

/** The work units of a stage double from the first, so that a low work limit still gives a plan. */
const STAGE_WORK = { first: 5000, most: 500_000 };

export function* rebalanceStage({ problem }: Pick<Context, 'problem'>, state: State): Task<StageEnd> {
  // Where moves are scarce, each level of faults is removed for all workloads before the next.
  const isScarce = problem.maxMoves < problem.movableReplicas;
  const depth = state.rebalanced?.depth ?? (isScarce ? FAULT.skewed : FAULT.sharingNode);
  let tested = 0;
  const isAllowed = (schedule: Schedule): boolean => {
    const { keepsReserve, takesRoom, work } = endStateOf(problem, schedule);
    tested += work + problem.groups;
    return keepsReserve && !takesRoom && fitsNodes(problem, schedule);
  };
  const visit = function* (
    rebalancing: Rebalancing,
  ): Task<{ best: Schedule; next: number; idle: number; isLast: boolean }> {
    const { draft, faults } = rebalancing;
    const { length } = faults.limits;
    const all = length + problem.workloads;
    let { next = 0, idle = 0 } = state.rebalanced ?? {};
    let paid = rebalancing.work + tested;
    const end = paid + Math.min(STAGE_WORK.most, STAGE_WORK.first * 2 ** state.stages);
    yield rebalancing.work + 5 * problem.groups;
    const takeWork = (): number => {
      const due = rebalancing.work + tested - paid;
      paid += due;
      return due;
    };
    for (; idle < all && paid < end; next = (next + 1) % all) {
      const before = draft.score();
      if (next < length) meetLimit(rebalancing, faults.limits[next]);
      else
        for (const _ of rebalancing.spread(next - length)) {
          yield takeWork();
          // A large workload takes several stages, so that a stopped search keeps its moves.
          if (paid > end + STAGE_WORK.most && better(problem, draft.score(), before))
            return { best: draft.schedule(), next, idle: 0, isLast: false };
        }
      idle = better(problem, draft.score(), before) ? 0 : idle + 1;
      yield 1 + takeWork();
    }
    return { best: draft.schedule(), next, idle, isLast: idle >= all };
  };
  // The test of the reserve is slow, so single changes face it only once a whole stage has failed it.
  const quick = yield* visit(new Rebalancing(problem, state.best, depth));
  const isKept = isAllowed(quick.best);
  yield tested;
  const { best, isLast, ...rebalanced } = isKept
    ? quick
    : yield* visit(new Rebalancing(problem, state.best, depth, isAllowed));
  state.best = best;
  state.rebalanced = isLast ? { next: 0, idle: 0, depth: depth + 1 } : { ...rebalanced, depth };
  const { counts, moves } = leastFaults(problem);
  if (isProved(evaluate(problem, best).faults ?? [], counts)) raiseBounds(state, [...counts, moves]);
  return { isLast: isLast && depth === FAULT.sharingNode };
}

/** Meets the limits of `repair` as `rebalance` would, before a saving uses up the room. Later phases lower the bill. */
export function* repairLimitsStage({ problem }: Context, state: State): Task<StageEnd> {
  const forLimits = { ...problem, rebalance: [] };
  const rebalanced = state.rebalanced ?? { next: 0, idle: 0, depth: FAULT.sharingNode };
  const own = {
    ...initialState(forLimits),
    stages: state.stages,
    rebalanced,
    best: rebalanced.repaired ?? EMPTY_SCHEDULE,
  };
  const end = yield* rebalanceStage({ problem: forLimits }, own);
  state.rebalanced = { ...own.rebalanced, repaired: own.best };
  if (String(own.best) === String(rebalanced.repaired ?? EMPTY_SCHEDULE)) return end;
  const { best, work } = problem.repair ? greedilyRepaired(problem, own.best) : { ...own, work: 0 };
  yield work;
  yield* offer(problem, state, best);
  yield* greedyPlan(problem, state, best);
  return end;
}
