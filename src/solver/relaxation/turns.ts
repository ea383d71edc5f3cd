/** The searches that `searches.ts` asks for: their problems, their shares of the work, and which of their plans is kept. */
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { Problem } from '../../model/problem.ts';
import { once } from '../../model/values/memoized.ts';
import { byLevels } from '../core/order.ts';
import type { StepResult } from '../core/strategy.ts';
import { sum } from '../core/sum.ts';
import { isProved, levelsOf, trivialBounds } from '../costs/levels.ts';
import { penaltiesIn } from '../costs/money.ts';
import { scoreOf } from '../objective/objective.ts';
import { type Searcher, type Searches, turn, type Verdict, verdictOf } from '../objective/sequence.ts';
import { isPreferredWithRestarts } from '../objective/spared-restarts.ts';
import type { Loss, Losses } from './losses.ts';
import { relaxedProblem } from './relaxed-request.ts';

/** The share of the work limit for all probes together, so that the search for the saving always runs. */
const PROBES_SHARE = 1 / 2;
/** The most work units of the probes that take rules back. */
const TAKING_BACK = 6_000_000;
/** The first search pauses after this share of the work limit at the latest. */
const FIRST_SHARE = 1 / 4;
/** A probe that has gained may go on to this many times its work, because gains come at long intervals. */
const PATIENCE = 4;

/** A search that seeks only a plan that meets the forced goals, and no saving. */
export interface Probe {
  /** The candidates that may be relaxed, beside the granted ones. */
  readonly relaxedIds: readonly number[];
  /** It fails if its penalty stays above this. */
  readonly most: number;
  /** It also fails if it leaves more nodes undrained. */
  readonly mostUndrained?: number;
  /** Whether it leaves missed latency limits as they are. */
  readonly ignoresLimits?: boolean;
  /** Whether it goes on below `most`. */
  readonly seeksLeast?: true;
  /** Whether it ends with its first plan. */
  readonly isGreedy?: boolean;
  /** Among how many probes the remaining work is shared. */
  readonly shares?: number;
}

/** What a search has shown. */
export interface Note {
  /** The price of the forced goals that its plan leaves unmet, and a bound on that. */
  readonly penalty: number;
  readonly bound: number;
  /** The candidates that its plan breaks beyond the granted ones, and the granted ones that its plan may need. */
  readonly broken: readonly number[];
  readonly granted: readonly number[];
  /** The number of nodes to drain that its plan leaves in use, beyond the blocked ones. */
  readonly undrained: number;
  readonly isDone: boolean;
  readonly work: number;
  /** Where the first search goes on. */
  readonly state?: Uint8Array;
}

export function succeeds(
  { most, mostUndrained = Infinity }: Probe,
  { penalty, undrained }: Pick<Note, 'penalty' | 'undrained'>,
): boolean {
  return penalty <= most && undrained <= mostUndrained;
}

/** The best plan of all searches, with the candidates that it breaks. */
type Kept = Verdict &
  Pick<Loss, 'broken'> & {
    /** Names the search with savings that found it. */
    readonly source?: string;
  };

export class Turns {
  readonly losses: Losses;
  /** Set if the work ran out before a probe could tell whether more of the goal can be met. */
  isGoalInDoubt = false;
  readonly #searcher: Searcher;
  readonly #workLimit: number;
  /** The work units at which a search is first looked at, and at which a probe gives up. */
  readonly #pauses: { first: number; most: number };
  #workLeft: number;
  #takingBack = 0;
  /** A paused search goes on without a replay only if it gets the same problem again. */
  readonly #strict = once(() => this.losses.without(this.losses.relaxation.granted));

  constructor(losses: Losses, searcher: Searcher, workLimit: number) {
    const size = sum(losses.problem.replicas);
    this.losses = losses;
    this.#searcher = searcher;
    this.#workLimit = workLimit;
    this.#pauses = { first: 10_000 + 30 * size, most: 200_000 + 100 * size };
    this.#workLeft = Math.floor(PROBES_SHARE * workLimit);
  }

  get hasWorkLeft(): boolean {
    return this.#workLeft > 0 && this.#takingBack < TAKING_BACK;
  }

  /** The start of the search that keeps every rule but the granted ones. @param start its greedy plan, if that came first */
  *first(start: Note | undefined, { isGreedy = false } = {}): Searches<Note> {
    const { granted, forDrain, forFaults, forRepair } = this.losses.relaxation;
    const mayProbe =
      forDrain.length + forFaults.length + forRepair.length > 0 ||
      (granted.length > 0 && this.losses.problem.drained.includes(1));
    const early = Math.min(this.#pauses.first, Math.ceil(FIRST_SHARE * this.#workLimit)) - (start?.work ?? 0);
    const pause = isGreedy ? 1 : mayProbe ? Math.max(1, early) : Infinity;
    return yield* turn(
      {
        ...this.#whole(granted, false),
        problem: this.#strict,
        start: () => start?.state,
        pause: () => pause,
      },
      ({ found }): Note => ({ ...this.#noteOf(found, this.#strict()), state: found.state }),
    );
  }

  /** The rest of that search. */
  *strict({ state }: Note, isInDoubt: boolean): Searches {
    const search = this.#whole(this.losses.relaxation.granted, isInDoubt);
    yield* turn({ ...search, problem: this.#strict, start: () => state }, () => ({}));
  }

  /** The search for the cheapest plan without these candidates. */
  *saving(
    relaxedIds: readonly number[],
    { isLast, isInDoubt }: { isLast: boolean; isInDoubt: boolean },
  ): Searches {
    const echoed = this.losses.asEchoed(relaxedIds);
    const problem = once(() => this.losses.without(echoed));
    // The default limit makes `auto` end by itself, and leave a limit of the user's to the last search.
    const workLimit = isLast ? this.#workLimit : DEFAULT_WORK_LIMIT;
    yield* turn({ ...this.#whole(echoed, isInDoubt), problem, workLimit }, () => ({}));
  }

  *probe(probe: Probe): Searches<Note> {
    const { losses } = this;
    const { ignoresLimits, seeksLeast, isGreedy = false, shares = 1 } = probe;
    const relaxedIds = [...losses.relaxation.granted, ...probe.relaxedIds];
    const problem = once(() => withoutSavings(losses.without(relaxedIds), ignoresLimits));
    const budget = isGreedy ? 1 : Math.max(1, Math.floor(this.#workLeft / shares));
    const leastOf = lastOf(({ best }: StepResult) => losses.least(best, relaxedIds));
    const note = yield* turn(
      {
        searcher: this.#searcher,
        problem,
        workLimit: DEFAULT_WORK_LIMIT,
        isUrgent: isGreedy,
        progress: ({ best }) => losses.penaltyOf(best),
        pause: (spent) => nextPause(this.#pauses, budget, spent),
        judge: (found, kept) => {
          if (!kept || !succeeds(probe, this.#noteOf(found, problem()))) return kept as Verdict;
          return this.#beats(leastOf(found), kept as Kept) ? this.#probed(leastOf(found), found) : kept;
        },
      },
      ({ found, gainedAt }): Note | undefined => {
        const seen = this.#noteOf(found, problem());
        const isFound = succeeds(probe, seen);
        const isLeast = ignoresLimits ? isFound && seen.undrained === 0 : seen.penalty === seen.bound;
        const isDecided = seen.bound > probe.most || (seeksLeast ? isLeast : isFound);
        // No later search relaxes a rule for a forced goal that these probes leave unmet, so they go on while they gain.
        // A repair meets its limits one by one, so its probe makes progress long before it beats an earlier plan.
        const hasGained = seeksLeast && (isFound || losses.problem.limitRepair !== undefined);
        const end = Math.min(budget, Math.max(this.#pauses.most, hasGained ? PATIENCE * gainedAt : 0));
        if (!isDecided && !found.done && found.work < end) return undefined;
        if (!isFound) return seen;
        const least = leastOf(found);
        return { ...seen, broken: losses.avoidable(least), work: seen.work + least.work };
      },
    );
    this.#workLeft -= note.work;
    if (!seeksLeast) this.#takingBack += note.work;
    return note;
  }

  /** A search with savings, whose bounds hold for the plans that break at most these candidates. */
  #whole(
    relaxedIds: readonly number[],
    isInDoubt: boolean,
  ): Pick<Parameters<typeof turn>[0], 'searcher' | 'judge'> {
    const { losses } = this;
    const source = relaxedIds.join();
    return {
      searcher: this.#searcher,
      judge: (found, verdict) => {
        const earlier = verdict as Kept | undefined;
        const own = { schedule: found.best, broken: losses.usedBy(found.best, relaxedIds) };
        // A search never loses its best plan, so that needs no comparison with its own earlier one.
        const wins = !earlier || earlier.source === source || this.#beats(own, earlier);
        const kept = wins
          ? {
              best: own.schedule,
              broken: own.broken,
              relaxed: losses.named(own.broken),
              missing: found.missing,
              unspared: found.unspared,
              source,
            }
          : earlier;
        // A safeguard's plans keep all other nodes, so its bounds hold only with exactly the same safeguards.
        const [wanted, searched] = [kept.broken, relaxedIds].map((ids) =>
          losses.named(ids).safeguards.toSorted().join(),
        );
        const isCovered = wanted === searched && new Set(kept.broken).isSubsetOf(new Set(relaxedIds));
        if (!wins && !isCovered) return earlier;
        // While a rule might yet be kept, or more of the goal met, no plan counts as proved.
        const isOpen =
          this.isGoalInDoubt ||
          (isInDoubt && losses.avoidable({ schedule: kept.best, broken: kept.broken }).length > 0);
        const result = {
          ...kept,
          ...verdictOf(found),
          best: kept.best,
          relaxed: kept.relaxed,
          missing: kept.missing,
          unspared: kept.unspared,
        };
        const isSameScale = !kept.relaxed?.crossings.length || kept.broken.length === relaxedIds.length;
        if (wins && !isOpen && isSameScale) return result;
        const problem = relaxedProblem(losses.problem, kept.relaxed);
        const values = levelsOf(problem, scoreOf(problem, kept.best));
        const known =
          problem.surcharge === losses.without(relaxedIds).surcharge ? found.bounds : trivialBounds(problem);
        const bounds = isOpen ? inDoubt(problem, values, known) : known;
        return { ...result, bounds, marginBound: undefined, proved: isProved(values, bounds) };
      },
    };
  }

  /** Whether a plan meets more forced goals than the kept one, or else loses less, or else is cheaper. */
  #beats(loss: Loss, { best, broken }: Kept): boolean {
    const { losses } = this;
    const order = byLevels(losses.levelsOf(loss), losses.levelsOf({ schedule: best, broken }));
    if (order !== 0) return order < 0;
    return !isPreferredWithRestarts(
      relaxedProblem(losses.problem, losses.named(loss.broken)),
      best,
      loss.schedule,
    );
  }

  /** A probe's plan, about whose saving no bound is known. */
  #probed({ schedule, broken }: Loss, { missing }: StepResult): Kept {
    const relaxed = this.losses.named(broken);
    const problem = relaxedProblem(this.losses.problem, relaxed);
    const values = levelsOf(problem, scoreOf(problem, schedule));
    const bounds = inDoubt(problem, values, trivialBounds(problem));
    // A plan that costs nothing may meet even the trivial bounds.
    const proved = isProved(values, bounds);
    return { best: schedule, broken, relaxed, missing, bounds, proved, binding: [] };
  }

  #noteOf({ best, bounds, done, work }: StepResult, searched: Problem): Note {
    const { losses } = this;
    const { surcharge, limitRepair } = losses.problem;
    const penalty = losses.penaltyOf(best);
    const least = penaltiesIn(searched, Math.min(bounds[0], Number.MAX_SAFE_INTEGER));
    // An open border can change which limits count, and so the scale of penalties.
    const isAlike = searched.surcharge === surcharge && searched.limitRepair?.price === limitRepair?.price;
    const bound = isAlike || least === 0 ? least : Math.floor(least / searched.surcharge) * surcharge;
    const undrained = losses.undrainedBy(best).length - losses.relaxation.blocked.length;
    const granted = losses.stillGranted(best);
    return { penalty, bound: Math.min(penalty, bound), broken: [], granted, undrained, isDone: done, work };
  }
}

/** A probe is looked at whenever its work has doubled, and at the end of its budget. */
function nextPause({ first, most }: { first: number; most: number }, budget: number, spent: number): number {
  let pause = first;
  while (pause <= spent) pause *= 2;
  return Math.min(pause, spent < most ? most : Infinity, budget);
}

/** Bounds that prove nothing about a plan with these values. */
function inDoubt(problem: Problem, values: readonly number[], known: readonly number[]): number[] {
  return trivialBounds(problem).with(0, Math.max(0, Math.min(known[0], values[0] - 1)));
}

/** Remembers the result for the last argument. */
function lastOf<Argument, Result>(compute: (argument: Argument) => Result): (argument: Argument) => Result {
  let last: [Argument, Result] | undefined;
  return (argument) => {
    if (last?.[0] !== argument) last = [argument, compute(argument)];
    return (last as [Argument, Result])[1];
  };
}

/** A probe gains nothing by emptying further nodes, so it gathers no workload for a saving. */
function withoutSavings(problem: Problem, ignoresLimits = false): Problem {
  const occupied = new Set(problem.groupNode);
  return {
    ...problem,
    ...(ignoresLimits && { limitRepair: undefined }),
    price: problem.price.map((price, node) => (occupied.has(node) && !problem.drained[node] ? 0 : price)),
    commitments: undefined,
    communication: undefined,
    preferences: undefined,
    restricted: undefined,
    restarts: undefined,
    from: undefined,
    gap: undefined,
  };
}
