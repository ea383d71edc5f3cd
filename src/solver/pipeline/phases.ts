import { hasLatencyLimits, isNetworked, type Problem, type Schedule } from '../../model/problem.ts';
import { exact } from '../exact/exact.ts';
import { heuristic } from '../heuristic/heuristic.ts';
import { isProved, levelsOf, relaxationBounds, weighsPlaces } from '../levels.ts';
import { scoreOf } from '../reserve/acceptance.ts';
import { rowsOf, type ScheduleRow, toSchedule } from '../schedule.ts';
import { search, searchFrom } from '../search/index.ts';
import { selectAmongCases } from '../selection/branch-and-bound.ts';
import { sideCountsOf } from '../side-rules/side-counts.ts';
import type { Context, PipelinePhase, StageEnd } from './context.ts';
import { delegate } from './delegate.ts';
import { neighbourhoodStage } from './neighbourhood.ts';
import { packStage, selectionWork } from './pack.ts';
import { proofOf, proverFor } from './prover.ts';
import { gapOf, initialState, offer, raiseBounds, type State } from './state.ts';

/** Below the first gap more packing is not worth its time; above the second, slower methods are. */
const SMALL_GAP = 0.002;
const LARGE_GAP = 0.02;
/** The same where only more packing can help: in the largest clusters, and after all other phases. */
const LARGE_CLUSTER_GAP = 0.03;
const HUGE_GAP = 0.04;
const FAILED_GAP = 0.15;
/** Sizes up to which the heuristic and the search take next to no time. */
const FEW_GROUPS = 1000;
const FEW_NODES = 300;
const LONGEST_SLOT = 2_000_000;
/** A proof that is unlikely to finish is still tried, briefly, for so few replicas. */
const SHORT_PROOF = { replicas: 70, work: 1_500_000 };
const TINY_PROOF = { replicas: 12, work: 100_000 };

/** Proofs finish where nodes hold few replicas: with many, too many packings are about equally good. */
function isProvable(problem: Problem): boolean {
  const most = Math.max(32, 4 * new Set(problem.groupNode).size);
  return problem.movableReplicas <= most && !problem.unlisted && proverFor(problem) !== undefined;
}

/** Work units of one slot of the heuristic, which offers every group to every node and cannot pause. */
function slotWork({ groups, groupNode }: Problem): number {
  return Math.ceil(groups * (1 + new Set(groupNode).size / 60));
}

/** Whether the heuristic and the search are worth their time on a problem that is not small. */
function needsFallback(problem: Problem, state: State): boolean {
  // They ignore the reserve, so they help only where packing has failed.
  const gap = problem.reserve ? FAILED_GAP : LARGE_GAP;
  return slotWork(problem) < LONGEST_SLOT && gapOf(problem, state) > gap;
}

const construct = (isEarly: boolean): PipelinePhase => ({
  isWanted({ problem }, state) {
    if (problem.groups <= FEW_GROUPS) return isEarly;
    return !isEarly && (problem.groups <= 10 * FEW_GROUPS || needsFallback(problem, state));
  },
  stage(context, state) {
    const { problem } = context;
    return delegate(context, state, {
      strategy: heuristic,
      start: () => heuristic.start(problem),
      firstIteration: slotWork(problem),
    });
  },
});

const bound = (effort: number): PipelinePhase => ({
  isWanted: () => true,
  *stage(context, state) {
    const { problem } = context;
    yield 100 + 2 * problem.groups + 10 * problem.nodes;
    const score = scoreOf(problem, state.best);
    const [cutoff] = levelsOf(problem, score);
    const work = effort * selectionWork(problem);
    const found = yield* selectAmongCases(context.model, { alpha: problem.alpha }, state.cuts, cutoff, work);
    raiseBounds(state, relaxationBounds(problem, Math.ceil(found.bound), score));
    return { isLast: true };
  },
});

/** Whether a proof gets any work at the default limit. */
function isProofAhead(problem: Problem): boolean {
  const isFew = problem.movableReplicas <= SHORT_PROOF.replicas && !problem.unlisted;
  return isProvable(problem) || (isFew && proverFor(problem) === exact);
}

/** Whether further packing attempts are worth their time. */
function isImproving(problem: Problem, state: State): boolean {
  const { idle } = state.attempts;
  const gap = gapOf(problem, state);
  const work = Math.min(700_000 + 1000 * problem.movableReplicas, 2_600_000);
  // Too large for any later phase, and each stage takes many seconds.
  if (slotWork(problem) >= LONGEST_SLOT) return state.spent < (gap > LARGE_CLUSTER_GAP ? 4 * work : work);
  // Room for a lost node comes in pieces, which the bound ignores, so here a large gap is no sign of a poor plan.
  if (problem.reserve) return idle < (gap > SMALL_GAP ? 10 : 2) && state.spent < work;
  if (gap > LARGE_GAP) return idle < 40 && state.spent < work + 1_000_000;
  return idle < (gap > SMALL_GAP ? 24 : 2) && state.spent < work;
}

const pack: PipelinePhase = {
  isWanted: ({ problem }, state) =>
    isProofAhead(problem) && !problem.reserve
      ? state.attempts.idle < (isProvable(problem) ? 3 : 8)
      : isImproving(problem, state),
  stage: packStage,
};

/** After a proof that did not finish, or from the plan of another phase. */
const packAgain: PipelinePhase = {
  isWanted: ({ problem }, state) =>
    (isProofAhead(problem) || gapOf(problem, state) > (problem.reserve ? FAILED_GAP : HUGE_GAP)) &&
    isImproving(problem, state),
  stage: packStage,
};

const localSearch = (isWarm: boolean): PipelinePhase => ({
  isWanted({ problem }, state) {
    if (isWarm) return weighsPlaces(problem) || problem.repair !== undefined;
    const isSmall = problem.groups <= FEW_GROUPS && problem.nodes <= FEW_NODES;
    return (isSmall && !problem.reserve) || needsFallback(problem, state);
  },
  stage(context, state) {
    const { problem } = context;
    const start = (): Uint8Array => (isWarm ? searchFrom(problem, state.best) : search.start(problem));
    return delegate(context, state, {
      strategy: search,
      start,
      firstIteration: 20 * (problem.groups + problem.nodes) + 3 * slotWork(problem),
    });
  },
});

const neighbourhoods: PipelinePhase = {
  isWanted: ({ problem }, state) =>
    problem.groups <= FEW_GROUPS &&
    !problem.reserve &&
    !isProofAhead(problem) &&
    state.spent < (hasLatencyLimits(problem) || isNetworked(problem) ? 1_500_000 : 500_000) &&
    gapOf(problem, state) > LARGE_GAP,
  stage: neighbourhoodStage,
};

/** Runs the very pipeline that the request without new nodes would get, until its bound shows that it cannot win. */
const withoutNewNodes: PipelinePhase = {
  isWanted: ({ problem }) => problem.withoutOpenable !== undefined,
  async *stage(context, state) {
    const { problem } = context;
    if (!state.base) yield 10 * problem.groups;
    const base = context.base as Context;
    state.base ??= initialState(base.problem);
    const before = state.base.best;
    const { isLast, work = 0 } = yield* nextStage(base, state.base);
    const schedule = state.base.best !== before && translate(base.problem, problem, state.base.best);
    if (schedule) offer(problem, state, schedule);
    if (state.base.engineFailed !== undefined) state.engineFailed ??= state.base.engineFailed;
    const value = levelsOf(problem, scoreOf(problem, state.best))[0] * Number(problem.moneyUnit);
    const isBeaten = problem.surcharge === 0 && value < state.base.bounds[0] * Number(base.problem.moneyUnit);
    return { isLast: isLast || isBeaten, work };
  },
};

/** Undefined where new nodes add topology domains that the schedule would leave too empty. */
function translate(from: Problem, to: Problem, schedule: Schedule): Schedule | undefined {
  const indexOf = new Map(to.nodeNames.map((name, node) => [name, node]));
  const rows = Array.from(
    rowsOf(schedule),
    ([group, target, slot, count]): ScheduleRow => [
      group,
      indexOf.get(from.nodeNames[target]) as number,
      slot,
      count,
    ],
  );
  const sides = sideCountsOf(to);
  for (const row of rows) sides?.change(...row);
  return rows.every(([group, target, slot]) => sides?.holds(group, target, slot) ?? true)
    ? toSchedule(rows)
    : undefined;
}

const prove = (isWanted: PipelinePhase['isWanted']): PipelinePhase => ({
  isWanted: (context, state) => !state.isProverDone && !context.problem.unlisted && isWanted(context, state),
  stage: (context, state) => delegate(context, state, proofOf(context.problem, state)),
});

/** The work limit decides only how far this list is followed, never what a stage does. */
const PHASES: readonly PipelinePhase[] = [
  construct(true),
  // A tiny problem is proved in less time than the other phases take to start.
  prove(
    ({ problem }, { spent }) =>
      problem.movableReplicas <= TINY_PROOF.replicas &&
      spent < TINY_PROOF.work &&
      proverFor(problem) === exact,
  ),
  bound(1),
  pack,
  bound(5),
  construct(false),
  localSearch(true),
  localSearch(false),
  neighbourhoods,
  withoutNewNodes,
  prove(
    ({ problem }, { spent }) => isProvable(problem) || (isProofAhead(problem) && spent < SHORT_PROOF.work),
  ),
  packAgain,
  prove(({ problem, isExhaustive }) => isExhaustive && proverFor(problem) !== undefined),
  {
    isWanted: ({ problem, isExhaustive }, state) =>
      isExhaustive && state.attempts.idle < 100 && gapOf(problem, state) > 0,
    stage: packStage,
  },
];

/** Runs the next stage on the state. `isLast` is said of the whole pipeline. */
export async function* nextStage(context: Context, state: State): AsyncGenerator<number, StageEnd, void> {
  if (!skipUnwanted(context, state)) return { isLast: true };
  const stage = PHASES[state.phase].stage(context, state);
  let spent = 0;
  let next = await stage.next();
  while (!next.done) {
    spent += next.value;
    yield next.value;
    next = await stage.next();
  }
  const { isLast, work = 0 } = next.value;
  state.stages += 1;
  state.spent += Math.ceil(spent) + work;
  if (isLast) endPhase(state);
  return { isLast: isSettled(context.problem, state) || !skipUnwanted(context, state), work };
}

/** Where moves weigh nothing, a proved price leaves the tie between plans to be broken. */
function isSettled(problem: Problem, { best, bounds, isProverDone }: State): boolean {
  const hasTies = problem.objective === 'weighted' && problem.alpha === 0 && best.length > 0;
  return (isProverDone || !hasTies) && isProved(levelsOf(problem, scoreOf(problem, best)), bounds);
}

/** @returns whether a phase is left */
function skipUnwanted(context: Context, state: State): boolean {
  while (state.phase < PHASES.length && !PHASES[state.phase].isWanted(context, state)) endPhase(state);
  return state.phase < PHASES.length;
}

function endPhase(state: State): void {
  Object.assign(state, { phase: state.phase + 1, stages: 0, spent: 0, delegate: undefined, base: undefined });
}
