import { hasSideRules } from '../../model/problem/side-rules.ts';
import type { Problem } from '../../model/problem.ts';
import { exact } from '../exact/exact.ts';
import { heuristic } from '../heuristic/heuristic.ts';
import { hasPlacementCosts, isProved, levelsOf, relaxationBounds } from '../levels.ts';
import { hasFinalRules, hasFixedFleet, scoreOf } from '../objective.ts';
import { EMPTY_SCHEDULE } from '../schedule.ts';
import { search, searchFrom } from '../search/index.ts';
import { complete, Meter } from '../task.ts';
import type { Context, PipelinePhase, StageEnd } from './context.ts';
import { delegate } from './delegate.ts';
import { afterStage, budgetFor, isWorthMore } from './effort.ts';
import { enumerateStage } from './enumerate.ts';
import { defragmentStage, greedyPlan } from './greedy.ts';
import { packStage } from './pack.ts';
import { poolBoundStage, regionBoundStage } from './program-bounds.ts';
import { proofOf, proverFor } from './prover.ts';
import { relaxStage } from './relax.ts';
import { selectAmongCases } from './selection/branch-and-bound.ts';
import { hasLocations } from './selection/fleet.ts';
import { gapOf, initialState, isRefining, raiseBounds, type State } from './state.ts';
import { selectionWork } from './target.ts';
import { BUDGET, DEFRAGMENT, ENUMERATION, FINAL_RULES, SMALL } from './tuning.ts';

/** The share of a phase that is not subject to `effort.ts`. */
const ALWAYS = Number.POSITIVE_INFINITY;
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
  const most = Math.max(32, hasFinalRules(problem) ? 0 : 4 * new Set(problem.groupNode).size);
  return problem.movableReplicas <= most && !problem.unlisted && proverFor(problem) !== undefined;
}

/** The provers ignore the final rules, so they cannot close a gap that is probably the price of those. */
function isBeyondProvers(problem: Problem, state: State): boolean {
  return hasFinalRules(problem) && problem.movableReplicas > 12 && gapOf(problem, state) > LARGE_GAP;
}

/** Whether replicas are large beside their nodes, and the first plan has gained less than is still open. */
function isFragmented(problem: Problem, state: State): boolean {
  if (hasFinalRules(problem) && problem.groups <= SMALL) return false;
  if (problem.movableReplicas > DEFRAGMENT.replicasPerNode * new Set(problem.groupNode).size) return false;
  const [gap, atStart] = [state.best, EMPTY_SCHEDULE].map((best) => gapOf(problem, { ...state, best }));
  return gap > DEFRAGMENT.gap && 2 * gap > atStart;
}

/** Work units of one slot of the heuristic, which offers every group to every node and cannot pause. */
function slotWork({ groups, groupNode }: Problem): number {
  return Math.ceil(groups * (1 + new Set(groupNode).size / 60));
}

/** The share of a strategy that ignores the reserve, and takes long steps on large problems. */
function fallbackShare(problem: Problem, state: State, share: number): number {
  const hasFailed = state.best.length === 0;
  if (slotWork(problem) >= LONGEST_SLOT || (hasFinalRules(problem) && !hasFailed)) return 0;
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

const bound = (effort: number, share: PipelinePhase['share']): PipelinePhase => ({
  name: 'bound',
  share,
  *stage(context, state) {
    const { problem } = context;
    yield 100 + 2 * problem.groups + 10 * problem.nodes;
    const score = scoreOf(problem, state.best);
    const [cutoff] = levelsOf(problem, score);
    const work = effort * selectionWork(problem) * (hasFinalRules(problem) ? FINAL_RULES.boundWork : 1);
    const found = yield* selectAmongCases(context.model, { alpha: problem.alpha }, state.cuts, cutoff, work);
    raiseBounds(state, relaxationBounds(problem, Math.ceil(found.bound), score));
    state.prospects = found.prospects;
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

const prove = (share: PipelinePhase['share']): PipelinePhase => ({
  name: 'prove',
  leastGap: PROOF_WORTH,
  share(context, state) {
    const wanted = state.isProverDone || context.problem.unlisted ? 0 : share(context, state);
    return wanted > 0 && proverFor(context.problem) ? wanted : 0;
  },
  stage: (context, state) => delegate(context, state, proofOf(context.problem, state)),
});

/** Branch and price usually finishes where its patterns hold every rule, but it gains nothing until it does. */
function proofShare({ problem }: Context, state: State): number {
  if (isBeyondProvers(problem, state)) return 0;
  const isExact = (): boolean => proverFor(problem) === exact;
  if (!isProvable(problem))
    return !hasFinalRules(problem) && problem.movableReplicas <= 70 && isExact() ? 0.3 : 0;
  return (isExact() && !hasSideRules(problem)) || problem.movableReplicas <= 12 ? ALWAYS : 0.3;
}

/** Small pools under final rules are packed before and after the phase `relax`, whose tight packing is hard to undo. */
function hasSmallPools({ problem, pools }: Context): boolean {
  return hasFinalRules(problem) && problem.groups <= SMALL && pools.length > 1;
}

const relax = (isLate: boolean): PipelinePhase => ({
  name: 'relax',
  share(context, state) {
    const isSmall = context.problem.groups <= budgetFor(context.problem).few.relax;
    if (!hasFinalRules(context.problem) || isLate !== hasSmallPools(context)) return 0;
    if (isLate || state.stages === 0) return ALWAYS;
    if (isCloseEnough(context.problem, state)) return 0;
    // A first choice of nodes can be far off, and the second attempt learns from it.
    return state.stages === 1 ? ALWAYS : FINAL_RULES.relaxShare[isSmall ? 'small' : 'large'];
  },
  stage: relaxStage,
});

function isCloseEnough(problem: Problem, state: State): boolean {
  const { refining } = budgetFor(problem);
  const { idle, idleWork } = state.attempts[0];
  if (refining && isRefining(problem, state) && (idle >= refining.patience || idleWork > refining.idleWork))
    return true;
  if (!hasFinalRules(problem) || problem.groups <= SMALL) return false;
  return gapOf(problem, state) < BUDGET[hasFixedFleet(problem) ? 'fixedFleet' : 'newNodes'].enoughGap;
}

function packShare(context: Context, state: State): number {
  const { problem } = context;
  if (isCloseEnough(problem, state)) return 0;
  if (!isProvable(problem) || isBeyondProvers(problem, state)) return hasSmallPools(context) ? 0.03 : 0.6;
  // A small proof finds the best plan sooner than more packing would.
  return problem.movableReplicas <= 32 && proofShare(context, state) === ALWAYS ? 0.02 : 0.25;
}

/** The work limit decides only how far this list is followed, never what a stage does. */
export const PHASES: readonly PipelinePhase[] = [
  construct(({ problem }) => (problem.groups <= budgetFor(problem).few.construct ? ALWAYS : 0)),
  // A tiny problem is proved in less time than the other phases take to start.
  prove(({ problem }) => (problem.movableReplicas <= 12 ? 0.03 : 0)),
  bound(1, () => ALWAYS),
  {
    name: 'defragment',
    share: ({ problem }, state) => (isFragmented(problem, state) ? 0.5 : 0),
    stage: defragmentStage,
  },
  relax(false),
  pack(({ problem }, state) => (isCloseEnough(problem, state) ? 0 : isProvable(problem) ? 0.03 : 0.1)),
  {
    name: 'pools',
    share: ({ problem, pools }) => (problem.surcharge === 0 && pools.length > 1 ? 0.4 : 0),
    stage: poolBoundStage,
  },
  // Only new cuts from the pools make a second bound worth its time under final rules.
  bound(3, ({ problem }, state) => (hasFinalRules(problem) && state.pools.length === 0 ? 0 : ALWAYS)),
  {
    name: 'regions',
    share: ({ problem }, state) =>
      problem.surcharge === 0 && hasLocations(problem) && gapOf(problem, state) > REGIONS_GAP ? 0.4 : 0,
    stage: regionBoundStage,
  },
  pack(packShare),
  relax(true),
  localSearch(true, ({ problem }, state) => {
    if (problem.repair) return ALWAYS;
    return hasPlacementCosts(problem) ? fallbackShare(problem, state, 0.1) : 0;
  }),
  localSearch(false, ({ problem }, state) => fallbackShare(problem, state, 0.1)),
  {
    name: 'enumerate',
    share: ({ problem }) =>
      hasFinalRules(problem) && problem.movableReplicas <= ENUMERATION.replicas && !problem.unlisted
        ? ALWAYS
        : 0,
    stage: enumerateStage,
  },
  prove(proofShare),
  pack((context) => (hasSmallPools(context) ? 0.4 : hasFinalRules(context.problem) ? 0 : 0.5)),
  prove(({ isExhaustive }) => (isExhaustive ? ALWAYS : 0)),
  pack(({ problem, isExhaustive }, state) =>
    isExhaustive && state.attempts[0].idle < 100 && gapOf(problem, state) > 0 ? ALWAYS : 0,
  ),
];

/** The state with the greedy plan. No work limit may stop before that plan, so its work is charged afterwards. */
export function startState(problem: Problem): State {
  const state = initialState(problem);
  const meter = new Meter();
  complete(meter.run(greedyPlan(problem, state)));
  return { ...state, owed: Math.ceil(meter.spent) };
}

/** Runs the next stage on the state. Here `isLast` means that the whole pipeline is over. */
export async function* nextStage(context: Context, state: State): AsyncGenerator<number, StageEnd, void> {
  const { problem, phases } = context;
  yield state.owed;
  state.owed = 0;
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
  state.effort = afterStage(problem, state.effort, Math.ceil(spent) + work, before - gapOf(problem, state));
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
    if (
      isWorthMore(problem, state.effort, share(context, state), Math.max(gap, leastGap), state.pools.length)
    )
      return true;
  }
  return false;
}

function endPhase(state: State): void {
  const effort = { ...state.effort, spent: 0, unpaid: 0, idle: 0 };
  Object.assign(state, {
    phase: state.phase + 1,
    stages: 0,
    effort,
    delegate: undefined,
    relaxed: undefined,
  });
}
