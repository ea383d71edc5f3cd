import type { Safeguard } from '../../model/options/relaxable.ts';
import type { SpreadException } from '../../model/options/spread-level.ts';
import type { Move, Plan } from '../../model/plan.ts';
import type { Crossing } from '../../model/problem/relaxation.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import type { PendingMove } from '../../model/replicas/left-to-move.ts';
import type { Engine } from './highs.ts';

/** Moves of a workload that a wanted placement needs but the schedule lacks. */
export interface Missing extends PendingMove<number> {
  readonly workload: number;
}

/**
 * A strategy is a pure state machine. `start` gives a state, and `step` runs iterations until it has spent at least `work`
 * units or is done. An iteration is one bounded piece of search or one HiGHS call with fixed limits. The sequence of
 * iterations depends on the problem alone, so any division into steps gives the same bytes. The state is plain bytes and
 * can be resumed elsewhere.
 */
export interface Strategy {
  readonly name: string;
  /** One sentence for GET /v1/strategies. */
  readonly summary: string;
  /** Overrides the move mode of all workloads. */
  readonly mode?: Move['mode'];
  /** Its plans may break rules. They are returned with their violations, for comparison, and `auto` never takes them. */
  readonly breaksRules?: true;
  /** It optimizes under `Problem.reserve`. The plans of the others are cut down to keep it. */
  readonly keepsReserve?: true;
  /** The division into steps changes neither its plan nor the work that it counts. */
  readonly pausesAnywhere?: true;
  /** What a policy minimizes in place of the objective. Its only known bound is 0. */
  ownCost?(problem: Problem, schedule: Schedule): number;
  start(problem: Problem): Uint8Array;
  /**
   * The state in which it improves a finished plan (`run/type-limit.ts`). Only a strategy that ends by itself at the default
   * work limit has this.
   * @param earlier a state of its search on the same problem
   */
  close?(problem: Problem, earlier: Uint8Array, best: Schedule, bounds: number[]): Uint8Array;
  /** @param workLimit the limit of the whole run */
  step(
    problem: Problem,
    state: Uint8Array,
    work: number,
    engine: Engine,
    workLimit?: number,
  ): Promise<StepResult>;
}

/** The state of a strategy that has not begun, or that needs none. */
export const NO_STATE = new Uint8Array(0);

/** What the integer program of `ilp` did with its start. */
export type ProgramResult = 'improved' | 'proved' | 'not-needed' | 'too-large' | 'no-gain';

/** What a schedule gives up for a forced goal. */
export interface Relaxed {
  readonly safeguards: readonly Safeguard[];
  readonly exceptions: readonly SpreadException[];
  readonly crossings: readonly Crossing[];
}

export interface StepResult {
  state: Uint8Array;
  /** The best schedule so far, which may be empty. */
  best: Schedule;
  /** For a strategy that moves to a given placement: the moves that `best` lacks, sorted by workload and nodes. */
  missing?: readonly Missing[] | undefined;
  /** With `makeRoom`: the state from which `withPlaces` reads the moves and places. */
  room?: Uint8Array;
  /** What `best` gives up for a forced goal. The bounds are then about the problem without it. */
  relaxed?: Relaxed | undefined;
  /** Under a limit on types: unchecked moves with too many of them, which promise more than `best`. */
  mix?: Schedule;
  /** Where `best` has too many types: the last schedule before it that had not. */
  withinTypes?: Schedule | undefined;
  /** Where `best` spares restarts: the size of the plan with these restarts, whose objective is better. */
  unspared?: { readonly moves: number; readonly slots: number } | undefined;
  /** Valid lower bounds, one per level of the objective (`levels.ts`), in money units or counts. */
  bounds: number[];
  /** A bound on the first level of the plans that keep the margin for outages (`reserve/outage-margin.ts`). */
  marginBound?: number | undefined;
  done: boolean;
  /** True when `bounds` reach the value of `best` in every level. */
  proved: boolean;
  /** The options that may exclude a better plan: 'maxSlots', 'maxMoves', 'latencyIn', and 'reserve' if it cut a policy's plan. */
  binding: string[];
  /** Work units spent in this step: a counted amount, about a microsecond each. */
  work: number;
  /** Set when HiGHS failed and the strategy went on without it. */
  engineFailed?: string;
  program?: ProgramResult | undefined;
}

/** The result of a strategy's run. */
export interface Outcome {
  /** The strategy that ran. */
  strategy: string;
  schedule: Schedule;
  /** For a strategy that moves to a given placement: the moves that the schedule lacks. */
  missing?: readonly Missing[] | undefined;
  room?: StepResult['room'] | undefined;
  relaxed?: Relaxed | undefined;
  unspared?: StepResult['unspared'];
  /** Overrides the move mode of all workloads, unless undefined. */
  mode: Move['mode'] | undefined;
  /** Set for a baseline. Parts of its plan may break rules too, so it has no saving curve. */
  breaksRules?: true | undefined;
  /** Per level of the objective, in money units or counts. */
  bounds: readonly number[];
  marginBound?: StepResult['marginBound'];
  proved: boolean;
  stoppedBy: Plan['stoppedBy'];
  binding: readonly string[];
  /** Work units spent. */
  work: number;
  program?: ProgramResult | undefined;
}
