import { hasSideRules } from '../../model/problem/side-rules.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { exact } from '../exact/exact.ts';
import { heuristic } from '../heuristic/heuristic.ts';
import { hasPlacementCosts, isProved, levelsOf, relaxationBounds } from '../levels.ts';
import { scoreOf } from '../reserve/acceptance.ts';
import { rowsOf, type ScheduleRow, toSchedule } from '../schedule.ts';
import { search, searchFrom } from '../search/index.ts';
import { sideCountsOf } from '../side-rules/side-counts.ts';
import type { Context, PipelinePhase, StageEnd } from './context.ts';
import { delegate } from './delegate.ts';
import { afterStage, isWorthMore } from './effort.ts';
import { packStage } from './pack.ts';
import { poolBoundStage, regionBoundStage } from './program-bounds.ts';
import { proofOf, proverFor } from './prover.ts';
import { selectAmongCases } from './selection/branch-and-bound.ts';
import { hasLocations } from './selection/fleet.ts';
import { gapOf, initialState, offer, raiseBounds, type State } from './state.ts';
import { selectionWork } from './target.ts';

/** The share of a phase that is not subject to `effort.ts`. */
const ALWAYS = Number.POSITIVE_INFINITY;
/** Groups up to which the heuristic takes next to no time. */
const FEW_GROUPS = 1000;
/** The search is a fallback, for tiny problems and for a gap that packing has left this large. */
const VERY_FEW_GROUPS = 150;
const LARGE_GAP = 0.05;
/** Below this gap, the bound by regions is not worth loading HiGHS. */
const REGIONS_GAP = 0.015;
/** The longest step that cannot pause. */
const LONGEST_SLOT = 2_000_000;
/** A proof is worth as much work as closing this gap. */
const PROOF_WORTH = 0.02;

/** Proofs finish where nodes hold few replicas: with many, too many packings are about equally good. */
function isProvable(problem: Problem): boolean {
  const most = Math.max(32, problem.reserve ? 0 : 4 * new Set(problem.groupNode).size);
  return problem.movableReplicas <= most && !problem.unlisted && proverFor(problem) !== undefined;
}

/** Work units of one slot of the heuristic, which offers every group to every node and cannot pause. */
function slotWork({ groups, groupNode }: Problem): number {
  return Math.ceil(groups * (1 + new Set(groupNode).size / 60));
}

/** The share of a strategy that ignores the reserve, and takes long steps on large problems. */
function fallbackShare(problem: Problem, state: State, share: number): number {
  const hasFailed = state.best.length === 0;
  if (slotWork(problem) >= LONGEST_SLOT || (problem.reserve && !hasFailed)) return 0;
  return problem.groups <= VERY_FEW_GROUPS || gapOf(problem, state) > LARGE_GAP ? share : 0;
}

const construct = (share: PipelinePhase['share']): PipelinePhase => ({
  name: 'construct',
  share,
  stage: (context, state) =>
    delegate(context, state, {
      strategy: heuristic,
      start: () => heuristic.start(context.problem),
      firstIteration: slotWork(context.problem),
    }),
});

const bound = (effort: number): PipelinePhase => ({
  name: 'bound',
  share: () => ALWAYS,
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

const pack = (share: PipelinePhase['share']): PipelinePhase => ({ name: 'pack', share, stage: packStage });

const localSearch = (isWarm: boolean, share: PipelinePhase['share']): PipelinePhase => ({
  name: 'search',
  share,
  stage(context, state) {
    const { problem } = context;
    return delegate(context, state, {
      strategy: search,
      start: () => (isWarm ? searchFrom(problem, state.best) : search.start(problem)),
      firstIteration: 20 * (problem.groups + problem.nodes) + 3 * slotWork(problem),
    });
  },
});

/** Runs the very pipeline that the request without new nodes would get, until its bound shows that it cannot win. */
const withoutNewNodes: PipelinePhase = {
  name: 'without-new-nodes',
  share: ({ problem }) => (problem.withoutOpenable ? ALWAYS : 0),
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

const prove = (share: PipelinePhase['share']): PipelinePhase => ({
  name: 'prove',
  leastGap: PROOF_WORTH,
  share: (context, state) =>
    state.isProverDone || context.problem.unlisted || !proverFor(context.problem) ? 0 : share(context, state),
  stage: (context, state) => delegate(context, state, proofOf(context.problem, state)),
});

/** Branch and price usually finishes where its patterns hold every rule, but it gains nothing until it does. */
function proofShare({ problem }: Context): number {
  const isExact = proverFor(problem) === exact;
  if (!isProvable(problem)) return isExact && !problem.reserve && problem.movableReplicas <= 70 ? 0.3 : 0;
  return (isExact && !hasSideRules(problem)) || problem.movableReplicas <= 12 ? ALWAYS : 0.3;
}

function packShare(context: Context): number {
  const { problem } = context;
  if (!isProvable(problem)) return problem.withoutOpenable ? 0.45 : 0.6;
  // A small proof finds the best plan sooner than more packing would.
  return problem.movableReplicas <= 32 && proofShare(context) === ALWAYS ? 0.02 : 0.25;
}

/** The work limit decides only how far this list is followed, never what a stage does. */
export const PHASES: readonly PipelinePhase[] = [
  construct(({ problem }) => (problem.groups <= FEW_GROUPS ? ALWAYS : 0)),
  // A tiny problem is proved in less time than the other phases take to start.
  prove(({ problem }) => (problem.movableReplicas <= 12 ? 0.03 : 0)),
  bound(1),
  pack(({ problem }) => (isProvable(problem) ? 0.03 : 0.1)),
  {
    name: 'pools',
    share: ({ problem, pools }) => (problem.surcharge === 0 && pools.length > 1 ? 0.4 : 0),
    stage: poolBoundStage,
  },
  bound(3),
  {
    name: 'regions',
    share: ({ problem }, state) =>
      problem.surcharge === 0 && hasLocations(problem) && gapOf(problem, state) > REGIONS_GAP ? 0.4 : 0,
    stage: regionBoundStage,
  },
  pack(packShare),
  construct(({ problem }, state) => (problem.groups > FEW_GROUPS ? fallbackShare(problem, state, 0.3) : 0)),
  localSearch(true, ({ problem }, state) => {
    if (problem.repair) return ALWAYS;
    return hasPlacementCosts(problem) ? fallbackShare(problem, state, 0.1) : 0;
  }),
  localSearch(false, ({ problem }, state) => fallbackShare(problem, state, 0.1)),
  withoutNewNodes,
  prove(proofShare),
  pack(({ problem }) => (problem.reserve ? 0 : 0.5)),
  prove(({ isExhaustive }) => (isExhaustive ? ALWAYS : 0)),
  pack(({ problem, isExhaustive }, state) =>
    isExhaustive && state.attempts[0].idle < 100 && gapOf(problem, state) > 0 ? ALWAYS : 0,
  ),
];

/** Runs the next stage on the state. Here `isLast` means that the whole pipeline is over. */
export async function* nextStage(context: Context, state: State): AsyncGenerator<number, StageEnd, void> {
  const { problem, phases } = context;
  if (!skipUnwanted(context, state)) return { isLast: true };
  const before = gapOf(problem, state);
  const stage = phases[state.phase].stage(context, state);
  let spent = 0;
  let next = await stage.next();
  while (!next.done) {
    spent += next.value;
    yield next.value;
    next = await stage.next();
  }
  const { isLast, work = 0 } = next.value;
  state.stages += 1;
  state.effort = afterStage(state.effort, Math.ceil(spent) + work, before - gapOf(problem, state));
  if (isLast) endPhase(state);
  return { isLast: isSettled(problem, state) || !skipUnwanted(context, state), work };
}

/** Where moves weigh nothing, a proved price leaves the tie between plans to be broken. */
function isSettled(problem: Problem, { best, bounds, isProverDone }: State): boolean {
  const hasTies = problem.objective === 'weighted' && problem.alpha === 0 && best.length > 0;
  return (isProverDone || !hasTies) && isProved(levelsOf(problem, scoreOf(problem, best)), bounds);
}

/** @returns whether a phase is left */
function skipUnwanted(context: Context, state: State): boolean {
  const { problem, phases } = context;
  const gap = gapOf(problem, state);
  for (; state.phase < phases.length; endPhase(state)) {
    const { share, leastGap = 0 } = phases[state.phase];
    if (isWorthMore(problem, state.effort, share(context, state), Math.max(gap, leastGap))) return true;
  }
  return false;
}

function endPhase(state: State): void {
  const effort = { ...state.effort, spent: 0, unpaid: 0 };
  Object.assign(state, { phase: state.phase + 1, stages: 0, effort, delegate: undefined, base: undefined });
}
