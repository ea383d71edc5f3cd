/**
 * Decides which rules of the spread give way to a drain or a repair. If the search that keeps them all leaves a demand
 * unmet, probes find a plan that meets more without them, and then take back every rule that they can.
 */
import { SPREAD_LEVELS } from '../../model/options/spread-level.ts';
import type { Problem, YieldingSpread } from '../../model/problem.ts';
import { sum } from '../core/sum.ts';
import { exceptionsFor, rulesLiftedBy, spreadRule } from './rules.ts';
import { leastPenalty } from './split-limits.ts';

/** The work units of all probes, after which no further one starts. */
const ALL_PROBES = 6_000_000;

/**
 * One search. `first` keeps all rules and pauses early, and `strict` continues it. A `probe` seeks only a plan that
 * meets the demands. `yielding` seeks the cheapest plan without the rules that gave way.
 */
export type Turn =
  | { readonly kind: 'first' | 'strict' }
  | { readonly kind: 'yielding'; readonly lifted: readonly number[]; readonly isLast: boolean }
  | {
      readonly kind: 'probe';
      readonly lifted: readonly number[];
      /** It fails if its penalty stays above this. */
      readonly most: number;
      /** It also fails if it leaves more nodes undrained. */
      readonly mostUndrained?: number;
      /** Whether it leaves missed latency limits as they are. */
      readonly ignoresLimits?: boolean;
      /** Whether it goes on below `most`. */
      readonly seeksLeast?: true;
    };

/** What a search has shown. A stored run resumes by replaying the generator on these, so they are plain data. */
export interface Note {
  /** The price of the demands that its plan leaves unmet, and a bound on that. */
  readonly penalty: number;
  readonly bound: number;
  /** The rules that its plan breaks, beyond the granted ones. */
  readonly broken: readonly number[];
  /** The number of nodes to drain that its plan leaves in use, beyond the blocked ones. */
  readonly undrained: number;
  readonly isDone: boolean;
  readonly work: number;
}

type Standing = Pick<Note, 'penalty' | 'undrained' | 'broken'>;

export type Probe = Extract<Turn, { kind: 'probe' }>;

export function succeeds({ most, mostUndrained = Infinity }: Probe, { penalty, undrained }: Note): boolean {
  return penalty <= most && undrained <= mostUndrained;
}

export type Searches<Result = void> = Generator<Turn, Result, Note>;

export class SpreadSearches {
  /** Whether a plan with fewer lost levels may exist, as far as the searches have got. */
  isOpen = false;
  readonly #problem: Problem;
  readonly #rules: YieldingSpread;
  /** The best plan of the first search and the probes. */
  #best: Standing = { penalty: 0, undrained: 0, broken: [] };
  /** Whether the probes are for a drain beside a repair of latency limits. */
  #ignoresLimits = false;
  #work = 0;
  #isProved = true;

  constructor(problem: Problem, rules: YieldingSpread) {
    this.#problem = problem;
    this.#rules = rules;
  }

  /** @param least a bound on the penalty that holds without the spread */
  *all(least: number): Searches {
    const note = yield { kind: 'first' };
    const first = { ...note, bound: Math.max(note.bound, leastPenalty(this.#problem, [])) };
    if (first.penalty > least) {
      this.isOpen = true;
      yield* this.#probes(first, least);
      this.isOpen = this.#best.broken.length > 0 && !this.#isProved;
    }
    const { broken, penalty } = this.#best;
    // If the probes have used up their work on single rules, a search that keeps them all is not worth as much again.
    const isWorthTrying = first.bound <= penalty && this.#work < ALL_PROBES;
    const mayKeepAll = !first.isDone && (broken.length === 0 || isWorthTrying);
    if (broken.length > 0) {
      const lifted = rulesLiftedBy(this.#problem, exceptionsFor(this.#problem, broken));
      yield { kind: 'yielding', lifted, isLast: !(mayKeepAll && this.isOpen) };
    }
    if (mayKeepAll && (broken.length === 0 || this.isOpen)) yield { kind: 'strict' };
  }

  /** Settles the drain first, and then the repair. So no zone gives way for a limit, and no limit delays the drain. */
  *#probes(first: Note, least: number): Searches {
    const { forRepair } = this.#rules;
    const hasLimits = this.#problem.limitRepair !== undefined;
    this.#best = first;
    this.#ignoresLimits = hasLimits;
    const allowed = yield* this.#mostDrained();
    yield* this.#fewestBroken(first, allowed);
    this.#ignoresLimits = false;
    // Without limits, a drain's probe has repaired what it could.
    const isRepairLeft = this.#best.penalty > least && (hasLimits || allowed.length === 0);
    if (!isRepairLeft || forRepair.length === 0) return;
    const lifted = [...new Set([...this.#best.broken, ...forRepair])];
    if (yield* this.#tryForLess(lifted)) yield* this.#fewestBroken(first, lifted);
  }

  /**
   * A stage of the drain's rules counts only if it empties a further node.
   * @returns the last stage that did
   */
  *#mostDrained(): Searches<readonly number[]> {
    const { forDrain } = this.#rules;
    // The first search may have spent its work on limits, and left a drain unmet that needs no rule to give way.
    const stages = this.#ignoresLimits && forDrain.length > 0 ? [[], ...forDrain] : forDrain;
    let allowed: readonly number[] = [];
    for (const stage of stages) {
      const { undrained } = this.#best;
      if (undrained > 0 && (yield* this.#tryForLess(stage, { mostUndrained: undrained - 1 })))
        allowed = stage;
    }
    return allowed;
  }

  /** Whether a plan that breaks only these rules meets more demands. The one that meets most then becomes the best. */
  *#tryForLess(lifted: readonly number[], goal?: Pick<Probe, 'mostUndrained'>): Searches<boolean> {
    const most = this.#best.penalty - 1;
    const ignoresLimits = this.#ignoresLimits;
    const probe: Probe = { kind: 'probe', lifted, most, ignoresLimits, seeksLeast: true, ...goal };
    const found = yield probe;
    if (succeeds(probe, found)) this.#best = found;
    return this.#best === found;
  }

  /** The highest penalty that counts as equal to this one. All limits together cost less than one surcharge. */
  #asGoodAs({ penalty }: Standing): number {
    const { surcharge } = this.#problem;
    return this.#ignoresLimits ? penalty - (penalty % surcharge) + surcharge - 1 : penalty;
  }

  *#fewestBroken(first: Note, rules: readonly number[]): Searches {
    if (this.#best.broken.length === 0) return;
    if (first.bound <= this.#best.penalty && (yield* this.#tryWithout([]))) return;
    // Two nodes matter more than two zones, and so on. A low level gives way only if the higher ones are not enough.
    let allowed = rules;
    for (const level of SPREAD_LEVELS) {
      const higher = allowed.filter((index) => spreadRule(this.#problem, index).level !== level);
      const isNeeded = !new Set(this.#best.broken).isSubsetOf(new Set(higher));
      if (higher.length === 0 || (isNeeded && !(yield* this.#tryWithout(higher)))) break;
      allowed = higher;
    }
    yield* this.#takeBack(this.#best.broken);
    yield* this.#exchange(allowed);
  }

  /** Keeps as many of these rules as it can, by halves. The lowest levels come first. */
  *#takeBack(rules: readonly number[]): Searches {
    const rank = (index: number): number => SPREAD_LEVELS.indexOf(spreadRule(this.#problem, index).level);
    const queue = [rules.toSorted((a, b) => rank(a) - rank(b))];
    for (const part of queue) {
      const { broken } = this.#best;
      const wanted = new Set(part).intersection(new Set(broken));
      const others = broken.filter((index) => !wanted.has(index));
      // That some rule must give way is known already.
      if (wanted.size === 0 || (others.length > 0 && (yield* this.#tryWithout(others)))) continue;
      const middle = wanted.size >> 1;
      if (middle > 0) queue.push([...wanted].slice(0, middle), [...wanted].slice(middle));
    }
  }

  /** One other workload may give way in place of several. */
  *#exchange(allowed: readonly number[]): Searches {
    const isProved = this.#isProved;
    const tried = this.#best.broken;
    for (const index of tried) {
      const best = this.#best;
      if (best.broken.length < 2 || !best.broken.includes(index)) continue;
      if (yield* this.#tryWithout(allowed.filter((other) => other !== index)))
        yield* this.#takeBack(this.#best.broken);
      const isAsGood = this.#asGoodAs(this.#best) === this.#asGoodAs(best);
      if (isAsGood && this.#best.broken.length >= best.broken.length) this.#best = best;
    }
    if (this.#best.broken === tried) this.#isProved = isProved;
  }

  /** Whether a plan that breaks only these rules meets as many demands. It then becomes the best. */
  *#tryWithout(lifted: readonly number[]): Searches<boolean> {
    const most = this.#asGoodAs(this.#best);
    const ignoresLimits = this.#ignoresLimits;
    if (leastPenalty(this.#problem, lifted) > most) return false;
    const found = this.#work < ALL_PROBES ? yield { kind: 'probe', lifted, most, ignoresLimits } : undefined;
    this.#work += found?.work ?? 0;
    if (found && found.penalty <= most) this.#best = found;
    else this.#isProved &&= found !== undefined && found.bound > most;
    return this.#best === found;
  }
}

/** The work units at which a search is first looked at, and at which a probe gives up. */
export function probeWork({ replicas }: Problem): { first: number; most: number } {
  const size = sum(replicas);
  return { first: 10_000 + 30 * size, most: 200_000 + 100 * size };
}
