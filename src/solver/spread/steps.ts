/** Runs the searches of `searches.ts` step by step, and keeps the plan that meets most demands with the fewest lost levels. */
import { SPREAD_LEVELS } from '../../model/options/spread-level.ts';
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { Problem, Schedule, YieldingSpread } from '../../model/problem.ts';
import { perObject } from '../../model/values/memoized.ts';
import { byLevels } from '../core/order.ts';
import { NO_STATE, type Outcome, type StepResult } from '../core/strategy.ts';
import { evaluate, isProved, levelsOf, trivialBounds } from '../costs/levels.ts';
import { penaltiesIn } from '../costs/money.ts';
import { progressAfter } from '../costs/progress.ts';
import { isPreferred, scoreOf } from '../objective/objective.ts';
import { isFeasible } from '../state/feasibility.ts';
import { redirected } from './redirect.ts';
import { brokenRules, spreadRule, withoutRules } from './rules.ts';
import { type Note, type Probe, probeWork, SpreadSearches, succeeds, type Turn } from './searches.ts';

/** A probe that has gained may go on to this many times its work, because gains come at long intervals. */
const PATIENCE = 4;

/** A run, with the work of all its steps. The further fields are set if a rule of the spread may give way. */
export interface YieldingRun extends StepResult {
  spread?: SpreadRun;
  lifted?: Outcome['lifted'];
}

/** The searches between two steps. */
interface SpreadRun {
  readonly notes: readonly Note[];
  readonly strict?: YieldingRun | undefined;
  readonly yielding?: YieldingRun | undefined;
  readonly probe?: YieldingRun | undefined;
  /** The best plan of all probes. */
  readonly probed?: Schedule | undefined;
  /** The penalty of the probe that seeks the least, and its work at the look that first showed this penalty. */
  readonly gain?: Pick<Note, 'penalty' | 'work'> | undefined;
}

/** One step of a search on a problem in which no rule gives way. */
type Step = (
  problem: Problem,
  workLimit: number,
  before: YieldingRun | undefined,
  units: number,
) => Promise<YieldingRun>;

/** A paused search goes on without a replay only if it gets the same problem again. */
const lastSearched = perObject((_: Problem): { key?: string; problem?: Problem } => ({}));

export async function yieldingStep(
  problem: Problem,
  rules: YieldingSpread,
  step: Step,
  workLimit: number,
  before: YieldingRun | undefined,
  units: number,
): Promise<YieldingRun> {
  const state = before?.spread ?? { notes: [] };
  const { turn } = replayed(problem, rules, state.notes);
  if (!turn) throw new Error('The searches for the spread have ended');
  const field = turn.kind === 'first' ? 'strict' : turn.kind;
  const [own, spent] = [state[field], before?.work ?? 0];
  const pause = pauseOf(problem, rules, turn, state, own?.work ?? 0);
  // The default limit makes `auto` end by itself, and leave a limit of the user's to the last search.
  const endsItself = turn.kind === 'probe' || (turn.kind === 'yielding' && !turn.isLast);
  const run = await step(
    searched(problem, rules, turn),
    endsItself ? DEFAULT_WORK_LIMIT : workLimit,
    own,
    Math.max(1, Math.min(units, workLimit - spent, pause - (own?.work ?? 0))),
  );
  const isDue = run.done || run.work >= (endsItself ? Math.min(pause, DEFAULT_WORK_LIMIT) : pause);
  const next = { ...state, [field]: run };
  const { work, ...after } = isDue ? lookedAt(problem, rules, turn, run, next) : { ...next, work: 0 };
  const engineFailed = before?.engineFailed ?? run.engineFailed;
  return {
    ...answerOf(problem, rules, after),
    work: spent + run.work - (own?.work ?? 0) + work,
    ...(engineFailed !== undefined && { engineFailed }),
  };
}

function replayed(
  problem: Problem,
  rules: YieldingSpread,
  notes: readonly Note[],
): { turn: Turn | undefined; isOpen: boolean; lifted: readonly number[] } {
  const searches = new SpreadSearches(problem, rules);
  const turns = searches.all(penaltiesIn(problem, trivialBounds(problem)[0]));
  let next = turns.next();
  let lifted: readonly number[] = [];
  for (const note of [...notes, undefined]) {
    if (next.value?.kind === 'yielding') ({ lifted } = next.value);
    if (note) next = turns.next(note);
  }
  return { turn: next.value ?? undefined, isOpen: searches.isOpen, lifted };
}

/** The amount of its own work at which a search is next looked at. For a probe, that doubles. */
function pauseOf(
  problem: Problem,
  { forDrain, forRepair }: YieldingSpread,
  turn: Turn,
  state: SpreadRun,
  spent: number,
): number {
  const { first } = probeWork(problem);
  if (turn.kind === 'first' && forDrain.length + forRepair.length > 0) return first;
  if (turn.kind !== 'probe') return Infinity;
  let pause = first;
  while (pause <= spent) pause *= 2;
  return Math.min(pause, mostWork(problem, turn, state));
}

/**
 * The work at which a probe gives up. No later search lifts the rules for a demand that the probes for the least
 * penalty leave unmet, so these go on while they gain.
 */
function mostWork(problem: Problem, { seeksLeast }: Probe, { gain }: SpreadRun): number {
  const earned = seeksLeast && gain ? Math.min(PATIENCE * gain.work, DEFAULT_WORK_LIMIT) : 0;
  return Math.max(probeWork(problem).most, earned);
}

function searched(problem: Problem, { granted }: YieldingSpread, turn: Turn): Problem {
  const lifted = [...granted, ...('lifted' in turn ? turn.lifted : [])];
  const ignoresLimits = turn.kind === 'probe' && turn.ignoresLimits === true;
  const key = `${turn.kind === 'probe'} ${ignoresLimits} ${lifted}`;
  const last = lastSearched(problem);
  if (last.key === key && last.problem) return last.problem;
  const relaxed = withoutRules(asSeenBy(problem, turn), lifted);
  last.key = key;
  last.problem = turn.kind === 'probe' ? withoutSavings(relaxed) : relaxed;
  return last.problem;
}

function asSeenBy(problem: Problem, turn: Turn): Problem {
  return turn.kind === 'probe' && turn.ignoresLimits ? { ...problem, limitRepair: undefined } : problem;
}

/** A probe gains nothing by emptying further nodes, so it gathers no workload for a saving. */
function withoutSavings(problem: Problem): Problem {
  const occupied = new Set(problem.groupNode);
  return {
    ...problem,
    price: problem.price.map((price, node) => (occupied.has(node) && !problem.drained[node] ? 0 : price)),
    commitments: undefined,
    communication: undefined,
    preferences: undefined,
    lesser: undefined,
    from: undefined,
    gap: undefined,
  };
}

/** The state after a pause, in which the search may have ended, and the work of that look. */
function lookedAt(
  problem: Problem,
  rules: YieldingSpread,
  turn: Turn,
  run: YieldingRun,
  state: SpreadRun,
): SpreadRun & { work: number } {
  const penalty = penaltyOf(problem, run.best);
  const bound = Math.min(penalty, penaltiesIn(problem, Math.min(run.bounds[0], Number.MAX_SAFE_INTEGER)));
  const { hosted } = progressAfter(problem, run.best);
  const inUse = problem.drained.filter((isNamed, node) => isNamed && hosted[node] > 0).length;
  const undrained = inUse - rules.blocked.length;
  const note = { penalty, bound, broken: [], undrained, isDone: run.done, work: run.work };
  if (turn.kind !== 'probe') return { ...state, notes: [...state.notes, note], work: 0 };
  const isFound = succeeds(turn, note);
  const isLeast = turn.ignoresLimits ? isFound && undrained === 0 : penalty === bound;
  const isDecided = bound > turn.most || (turn.seeksLeast ? isLeast : isFound);
  // A repair meets its limits one by one, so its probe makes progress long before it beats an earlier plan.
  const counts = isFound || problem.limitRepair !== undefined;
  const hasGained = turn.seeksLeast && counts && penalty !== state.gain?.penalty;
  const paused = hasGained
    ? { ...state, probed: isFound ? run.best : state.probed, gain: { penalty, work: run.work } }
    : state;
  if (!isDecided && !run.done && run.work < mostWork(problem, turn, paused)) return { ...paused, work: 0 };
  const ended = { ...state, probe: undefined, gain: undefined };
  if (!isFound) return { ...ended, notes: [...state.notes, note], work: 0 };
  const { schedule, work } = withFewerBroken(problem, rules, run.best, turn.lifted);
  const broken = brokenRules(problem, turn.lifted, schedule);
  const earlier = turn.seeksLeast ? undefined : state.probed;
  const probed =
    earlier && byLoss(asSeenBy(problem, turn), rules, schedule, earlier) >= 0 ? earlier : schedule;
  return { ...ended, probed, notes: [...state.notes, { ...note, broken }], work };
}

function withFewerBroken(
  problem: Problem,
  { granted }: YieldingSpread,
  found: Schedule,
  lifted: readonly number[],
): { schedule: Schedule; work: number } {
  const broken = brokenRules(problem, lifted, found);
  if (broken.length === 0) return { schedule: found, work: 0 };
  const allowed = [...granted, ...broken];
  const { schedule, work } = redirected(problem, found, broken, allowed);
  const isSound =
    penaltyOf(problem, schedule) === penaltyOf(problem, found) &&
    isFeasible(withoutRules(problem, allowed), schedule) &&
    Number.isFinite(scoreOf(problem, schedule).price);
  return { schedule: isSound ? schedule : found, work };
}

function penaltyOf(problem: Problem, schedule: Schedule): number {
  return penaltiesIn(problem, evaluate(problem, schedule).price);
}

/** Unmet demands count first, then the lowest level that gives way, and then how many rules do. */
function byLoss(problem: Problem, rules: YieldingSpread, a: Schedule, b: Schedule): number {
  const [first, second] = [a, b].map((schedule) => {
    const lost = lostIn(problem, rules, schedule);
    const levels = new Set(lost.map((index) => spreadRule(problem, index).level));
    return [
      penaltyOf(problem, schedule),
      SPREAD_LEVELS.toReversed().findLastIndex((level) => levels.has(level)),
      lost.length,
    ];
  });
  return byLevels(first, second);
}

function isBefore(problem: Problem, rules: YieldingSpread, a: Schedule, b: Schedule): boolean {
  const order = byLoss(problem, rules, a, b);
  return order === 0 ? isPreferred(problem, a, b) : order < 0;
}

function lostIn(problem: Problem, { forDrain, forRepair }: YieldingSpread, schedule: Schedule): number[] {
  return brokenRules(problem, forDrain.at(-1) ?? forRepair, schedule);
}

/** The best plan of all searches, with the bounds of a search that allows it. */
function answerOf(problem: Problem, rules: YieldingSpread, spread: SpreadRun): YieldingRun {
  const { yielding, probed } = spread;
  const strict = spread.strict as YieldingRun;
  const { turn, isOpen, lifted } = replayed(problem, rules, spread.notes);
  const whole = { state: NO_STATE, spread, done: !turn };
  if (!probed && !isOpen) return { ...strict, ...whole, lifted: rules.granted };
  const best = [yielding?.best, probed].reduce<Schedule>(
    (kept, other) => (other && isBefore(problem, rules, other, kept) ? other : kept),
    strict.best,
  );
  const lost = best === strict.best ? [] : lostIn(problem, rules, best);
  const isCovered = new Set(lost).isSubsetOf(new Set(lifted));
  const source = lost.length === 0 ? strict : isCovered ? yielding : undefined;
  const values = levelsOf(problem, scoreOf(problem, best));
  const trivial = trivialBounds(problem);
  const known = source?.bounds ?? trivial;
  // While the spread might yet be kept, or might yet be what blocks the order, no plan counts as proved.
  const isInDoubt = isOpen && (lost.length > 0 || turn?.kind === 'probe');
  const bounds = isInDoubt ? trivial.with(0, Math.max(0, Math.min(known[0], values[0] - 1))) : known;
  return {
    ...(source ?? { binding: [], work: 0 }),
    ...whole,
    best,
    bounds,
    proved: isProved(values, bounds),
    lifted: [...rules.granted, ...lost],
  };
}
