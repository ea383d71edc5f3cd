/**
 * Runs several searches in turn, as one strategy. A generator names them. This driver keeps the best plan, the bounds
 * that hold, the count of work and the checkpoint.
 */
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { decode, encode } from '../core/codec.ts';
import type { Engine } from '../core/highs.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import { NO_STATE, type StepResult, type Strategy } from '../core/strategy.ts';
import { better, evaluate, isProved, levelsOf, trivialBounds } from '../costs/levels.ts';
import { endStateOf, scoreOfEnd } from './end-state.ts';
import { rankOf } from './objective.ts';

/** What searches have shown about the request. */
export type Findings = Pick<StepResult, 'best' | 'bounds' | 'marginBound' | 'binding'>;

/** The findings of a sequence that judges its plans itself. They are its whole result. */
export type Verdict = Omit<StepResult, 'state' | 'work' | 'done' | 'engineFailed'>;

export function verdictOf({
  state: _,
  work: __,
  done: ___,
  engineFailed: ____,
  ...verdict
}: StepResult): Verdict {
  return verdict;
}

/** Its step also gets the work of the sequence so far. */
export type Searcher = Pick<Strategy, 'start'> & {
  step(...args: [...Required<Parameters<Strategy['step']>>, spent: number]): Promise<StepResult>;
};

/** One search. A `kept` parameter has the findings of the searches before it. */
export interface Turn {
  /** By default, the strategy that the sequence wraps. */
  readonly searcher?: Searcher;
  /** By default, the request's. */
  problem?(kept: Findings): Problem;
  start?(kept: Findings): Uint8Array | undefined;
  /** The default limit makes `auto` end by itself, and leave a limit of the user's to later searches. */
  readonly workLimit?: number;
  /** The amount of its own work at which the search is next looked at. */
  pause?(spent: number): number;
  /** A measure that changes whenever the search gains. It is taken at each pause. */
  progress?(found: StepResult): number;
  /** Set if it offers no plan. No step then ends within it, or directly after it. */
  readonly isPreparation?: true;
  /**
   * What a result shows about the request. Bounds count only if this names them, because those of a restricted
   * problem do not hold. @param earlier the plan that this gave at the last pause
   */
  admit?(found: StepResult, kept: Findings, earlier: Schedule): Partial<Findings>;
  /** Set if it runs under any work limit. No step ends directly before it, though only one unit may be left for it. */
  readonly isUrgent?: boolean;
  /** Replaces `admit` and the comparison of plans, where the searches solve problems with other rules or objectives. */
  judge?(found: StepResult, kept: Verdict | undefined): Verdict;
  /** Further fields of the sequence's result. */
  describe?(look: Look, kept: Findings): Partial<StepResult>;
}

export interface Look {
  /** The search's own result, with the work of all its steps. */
  readonly found: StepResult;
  /** The result of all searches, with all their work. */
  readonly run: StepResult;
  /** Whether this search has the best plan. */
  readonly wins: boolean;
  /** The search's own work at the pause that first showed its present `progress`. */
  readonly gainedAt: number;
}

type NotedTurn = Turn & { note(look: Look): object | undefined };
export type Searches<Result = void> = Generator<NotedTurn, Result, object>;
/** @param isClosing whether the sequence was started by `Strategy.close` */
type Sequence = (problem: Problem, workLimit: number, isClosing: boolean) => Searches;

/**
 * Runs a search. A stored sequence resumes by replaying its generator on the notes, so these must be plain data.
 * @param note called at each pause and at the end. It returns what later searches need, or undefined to go on.
 */
export function* turn<Note extends object>(
  search: Turn,
  note: (look: Look) => Note | undefined,
): Searches<Note> {
  return (yield { ...search, note }) as Note;
}

/** The next amount of work, in a geometric series, at which a search is looked at. */
export function nextPause(first: number, spent: number, growth = 2): number {
  let pause = first;
  while (pause <= spent) pause = Math.ceil(pause * growth);
  return pause;
}

type Base = Strategy & { readonly endOf: typeof endStateOf };

interface Judged {
  readonly wins: boolean;
  /** The plan that the search offers. */
  readonly offered: Schedule;
  readonly findings: Findings;
  readonly result: StepResult;
}

interface Gain {
  readonly progress: number;
  readonly work: number;
}

interface Checkpoint {
  readonly notes: readonly object[];
  readonly work: number;
  readonly kept?: Findings;
  readonly isClosing?: boolean;
  readonly engineFailed?: string | undefined;
  /** The search whose turn it is, once it has begun. */
  readonly current?:
    | {
        readonly state: Uint8Array;
        readonly work: number;
        readonly earlier: Schedule;
        readonly gain?: Gain | undefined;
      }
    | undefined;
}

/** Bounds may be infinite, so they are no JSON numbers. */
function stored({ kept, ...checkpoint }: Checkpoint): Uint8Array {
  return encode({ ...checkpoint, kept: kept && { ...kept, bounds: Float64Array.from(kept.bounds) } });
}

/** Sequences that need no replay, by the bytes that they returned. The pipeline also needs the same objects again. */
const paused = new WeakMap<Uint8Array, Driver>();

/** @param endOf the end state by which plans are compared, if more empty nodes stay than `endStateOf` has */
export function inSequence(base: Strategy, sequence: Sequence, endOf = endStateOf): Strategy {
  return {
    ...base,
    start: () => NO_STATE,
    ...(base.close && {
      close: (_, __, best, bounds) =>
        stored({ notes: [], work: 0, kept: { best, bounds, binding: [] }, isClosing: true }),
    }),
    async step(problem, bytes, units, engine, workLimit = DEFAULT_WORK_LIMIT) {
      const known = paused.get(bytes);
      paused.delete(bytes);
      const driver = known?.problem === problem ? known : new Driver(problem, sequence, workLimit, bytes);
      const before = driver.checkpoint.work;
      const run = await driver.advance({ ...base, endOf }, units, engine, workLimit);
      const state = stored(driver.checkpoint);
      if (!run.done) paused.set(state, driver);
      return { ...run, state, work: run.work - before };
    },
  };
}

class Driver {
  readonly problem: Problem;
  checkpoint: Checkpoint;
  readonly #searches: Searches;
  #turn: NotedTurn | undefined;
  #searched: Problem | undefined;

  constructor(problem: Problem, sequence: Sequence, workLimit: number, bytes: Uint8Array) {
    this.problem = problem;
    this.checkpoint = bytes.length > 0 ? decode(bytes) : { notes: [], work: 0 };
    const { kept, notes, isClosing = false } = this.checkpoint;
    if (kept) kept.bounds = Array.from(kept.bounds);
    this.#searches = sequence(problem, workLimit, isClosing);
    for (const note of [{}, ...notes]) this.#next(note);
  }

  /** One step of the current search. Searches change only at their pauses, so the size of steps changes no plan. */
  async advance(base: Base, units: number, engine: Engine, workLimit: number): Promise<StepResult> {
    const { problem, checkpoint } = this;
    const search = this.#turn;
    if (!search) throw new Error('The sequence of searches has ended');
    const { searcher = base, isPreparation } = search;
    const kept = checkpoint.kept ?? { best: EMPTY_SCHEDULE, bounds: trivialBounds(problem), binding: [] };
    this.#searched ??= search.problem?.(kept) ?? problem;
    const { state, work, earlier } = checkpoint.current ?? {
      state: search.start?.(kept) ?? searcher.start(this.#searched),
      work: 0,
      earlier: EMPTY_SCHEDULE,
    };
    const pause = search.pause?.(work) ?? Infinity;
    const most = Math.max(1, Math.min(isPreparation ? Infinity : units, pause - work));
    const limit = search.workLimit ?? workLimit;
    const step = await searcher.step(this.#searched, state, most, engine, limit, checkpoint.work);
    // At least one unit, so that a limit equal to the work so far includes this step.
    const spent = Math.max(1, step.work);
    const found = { ...step, work: work + spent };
    const { wins, offered, findings, result } = this.#judged(base, search, found, kept, earlier);
    const engineFailed = checkpoint.engineFailed ?? found.engineFailed;
    const totals = { work: checkpoint.work + spent, ...(engineFailed !== undefined && { engineFailed }) };
    const run = { ...result, ...totals };
    const isDue = found.done || found.work >= pause;
    const gain = gainAfter(checkpoint.current?.gain, search, found, isDue);
    const look = { found, run, wins, gainedAt: gain?.work ?? 0 };
    const note = isDue ? search.note(look) : undefined;
    const current = { state: found.state, work: found.work, earlier: isDue ? offered : earlier, gain };
    const ended = note && { notes: [...checkpoint.notes, note], kept: findings };
    this.checkpoint = { ...checkpoint, ...totals, ...ended, current: note ? undefined : current };
    if (note) this.#next(note);
    if (isPreparation) return this.advance(base, units, engine, workLimit);
    if (note && this.#turn?.isUrgent) return this.advance(base, units - spent, engine, workLimit);
    return { ...run, ...search.describe?.(look, kept), done: !this.#turn };
  }

  /** What all searches have found, after a step of this one. */
  #judged(base: Base, search: Turn, found: StepResult, kept: Findings, earlier: Schedule): Judged {
    const { problem, checkpoint } = this;
    const verdict = search.judge?.(found, checkpoint.kept as Verdict | undefined);
    if (verdict) {
      const result = { ...verdict, state: found.state, done: found.done, work: found.work };
      return { wins: verdict.best === found.best, offered: found.best, findings: verdict, result };
    }
    const admitted = { ...found, bounds: kept.bounds, ...search.admit?.(found, kept, earlier) };
    const wins = !checkpoint.kept || isBetter(base, problem, admitted.best, kept.best);
    const best = wins ? admitted.best : kept.best;
    const bounds = kept.bounds.map((bound, level) => Math.max(bound, admitted.bounds[level]));
    const score = base.keepsReserve
      ? scoreOfEnd(problem, base.endOf(problem, best))
      : evaluate(problem, best);
    const own = this.#searched === problem ? found.marginBound : undefined;
    const marginBound = own === undefined ? kept.marginBound : Math.max(own, kept.marginBound ?? 0);
    const findings = { best, bounds, marginBound, binding: admitted.binding };
    const result = { ...admitted, ...findings, proved: isProved(levelsOf(problem, score), bounds) };
    return { wins, offered: admitted.best, findings, result };
  }

  #next(note: object): void {
    const next = this.#searches.next(note);
    this.#turn = next.done ? undefined : next.value;
    this.#searched = undefined;
  }
}

function gainAfter(
  before: Gain | undefined,
  search: Turn,
  found: StepResult,
  isDue: boolean,
): Gain | undefined {
  const progress = isDue ? search.progress?.(found) : undefined;
  return progress === undefined || progress === before?.progress ? before : { progress, work: found.work };
}

/** The plans of a strategy that ignores the final rules are cut down later, so they are compared without those. */
function isBetter({ keepsReserve, endOf }: Base, problem: Problem, a: Schedule, b: Schedule): boolean {
  return keepsReserve
    ? better(problem, rankOf(problem, endOf(problem, a)), rankOf(problem, endOf(problem, b)))
    : better(problem, evaluate(problem, a), evaluate(problem, b));
}
