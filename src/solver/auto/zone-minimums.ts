/**
 * Helps the default strategy under topology hints. Its search ignores them, and `withinHints` then gives up emptied
 * nodes. If that happens, the search starts again with a minimum of nodes for each zone, so that zones shrink evenly.
 */
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { Floor } from '../../model/problem/forms.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { isProved, levelsOf, trivialBounds } from '../levels.ts';
import { isPreferred, scoreOf } from '../objective.ts';
import { decodeRun, encodeRun } from '../run-state.ts';
import type { StepResult, Strategy } from '../strategy.ts';
import { cutToHints, evenMinimums, type HintedProblem, isHinted, keepsHints } from '../topology-hints.ts';
import { isWithinGap } from '../within-gap.ts';
import { pipeline } from './pipeline.ts';

const MOST_RESTARTS = 3;
const NO_STATE = new Uint8Array(0);

/** `state` is that of the current search. `best` and `bounds` are from those that have ended. */
interface Checkpoint extends StepResult {
  restarts?: number;
  /** Nodes by zone, for the current search and for the one that found `best`. Undefined for a free search. */
  minimums?: number[] | undefined;
  bestMinimums?: number[] | undefined;
  /** Set for the last search, which uses up any work limit that the user has set. */
  isExhaustive?: boolean;
}

/** The pipeline replays its stage unless it gets the same bytes and problem again. */
const paused = new WeakMap<Uint8Array, { problem: Problem; searched: Problem; checkpoint: Checkpoint }>();

export const withZoneMinimums: Strategy = {
  ...pipeline,
  start: () => NO_STATE,
  // What an earlier search has learned may hold only under its minimums.
  close: (problem, _, best, bounds) =>
    encodeRun({
      ...{
        state: pipeline.close?.(problem, pipeline.start(problem), best, bounds) ?? NO_STATE,
        best,
        bounds,
      },
      ...{ done: false, proved: false, binding: [], work: 0, restarts: 1, isExhaustive: true },
    }),
  async step(problem, bytes, units, engine, workLimit = DEFAULT_WORK_LIMIT) {
    if (!isHinted(problem)) throw new Error('Zone minimums need topology hints');
    const known = paused.get(bytes);
    const before: Checkpoint | undefined =
      known?.checkpoint ?? (bytes.length > 0 ? decodeRun(bytes) : undefined);
    const searched = known?.problem === problem ? known.searched : withMinimums(problem, before);
    const state = before?.state.length ? before.state : pipeline.start(searched);
    const limit = before?.isExhaustive ? workLimit : DEFAULT_WORK_LIMIT;
    const found = await pipeline.step(searched, state, units, engine, limit);
    const result = before?.restarts ? merged(problem, before, found) : found;
    if (found.done) return afterSearch(problem, before, found, result, workLimit !== DEFAULT_WORK_LIMIT);
    const checkpoint = { ...(before ?? found), state: found.state };
    const after = encodeRun(checkpoint);
    paused.set(after, { problem, searched, checkpoint });
    return { ...result, state: after };
  },
};

/** Ends the run, or prepares its next search. */
function afterSearch(
  problem: HintedProblem,
  before: Checkpoint | undefined,
  found: StepResult,
  given: StepResult,
  hasOwnLimit: boolean,
): StepResult {
  // A plan with too many types only suggests those of the next search (`type-limit`).
  if (found.mix || before?.isExhaustive) return given;
  const { restarts = 0, minimums } = before ?? {};
  const result = keepsHints(problem, given.best)
    ? given
    : judged(problem, given, cutToHints(problem, given.best), given.bounds[0]);
  const mayGain = restarts < MOST_RESTARTS && isPreferred(problem, found.best, result.best);
  if (result.proved || isWithinGap(problem, result.best, result.bounds) || !(mayGain || hasOwnLimit))
    return result;
  const bestMinimums = before && result.best === before.best ? before.bestMinimums : minimums;
  const next: Checkpoint = {
    ...result,
    state: NO_STATE,
    restarts: restarts + 1,
    minimums: mayGain ? evenMinimums(problem, found.best, minimums) : bestMinimums,
    bestMinimums,
    isExhaustive: !mayGain,
  };
  return { ...result, done: false, state: encodeRun(next) };
}

/** The better plan of the current search and the earlier ones. A bound under minimums says nothing about other plans. */
function merged(problem: HintedProblem, before: Checkpoint, found: StepResult): StepResult {
  const part = isPreferred(problem, found.best, before.best) ? cutToHints(problem, found.best) : before.best;
  const best = isPreferred(problem, part, before.best) ? part : before.best;
  if (before.minimums) return judged(problem, { ...found, binding: before.binding }, best, before.bounds[0]);
  if (found.proved && keepsHints(problem, found.best)) return found;
  return judged(problem, found, best, Math.max(before.bounds[0], found.bounds[0]));
}

function judged(problem: Problem, found: StepResult, best: Schedule, bound: number): StepResult {
  const bounds = trivialBounds(problem).with(0, bound);
  return { ...found, best, bounds, proved: isProved(levelsOf(problem, scoreOf(problem, best)), bounds) };
}

function withMinimums(problem: HintedProblem, before: Checkpoint | undefined): Problem {
  if (!before?.minimums) return problem;
  const { zoneOfNode } = problem.routing;
  const floors = before.minimums.map((least, zone): Floor => {
    const nodes = [...zoneOfNode.keys()].filter((node) => zoneOfNode[node] === zone);
    return { rule: 'replica-load', nodes, least };
  });
  return {
    ...problem,
    floors: [...problem.floors, ...floors.filter(({ least }) => least > 0)],
    gap: problem.gap && { bound: before.bounds[0], ...problem.gap },
    lesser: undefined,
  };
}
