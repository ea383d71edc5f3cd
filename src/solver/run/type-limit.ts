/**
 * The option `typesPerGroup`, for any strategy. The search starts with a free mix of types, whose bound holds under the
 * limit too. If its plan has too many types, the search starts again with those that the master expects to cost least.
 * The default strategy then closes with exchanges of nodes of all types. Only after all that does a work limit of the
 * user's go to the winning types.
 */
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { TypeLimit } from '../../model/problem/type-limit.ts';
import type { Problem } from '../../model/problem.ts';
import { keepsLimit, rankedTypes, type Types, typesUsed, withTypes } from '../core/chosen-types.ts';
import type { StepResult, Strategy } from '../core/strategy.ts';
import { sum } from '../core/sum.ts';
import { levelsOf } from '../costs/levels.ts';
import { scoreOf } from '../objective/objective.ts';
import { inSequence, nextPause, type Searches, type Turn, turn } from '../objective/sequence.ts';
import { isWithinGap } from '../objective/within-gap.ts';
import { estimator } from './type-estimate.ts';

/** Work units that give a bound and one packing. The mix is looked at after this much, and after every doubling. */
const MIX_WORK = { base: 140_000, perReplica: 65 };
/** The most types of the mix that are compared with those that rank first. */
const MOST_COMPARED = 4;
/** A plan this far above a choice's estimate shows that estimates say little, so up to `most` other choices are packed too. */
const DOUBT = { gap: 0.05, most: 2 };

/** The strategy that keeps the problem's limit on types, if it has one. */
export function withTypeLimit(strategy: Strategy, { typeLimit }: Problem): Strategy {
  if (!typeLimit) return strategy;
  return inSequence(strategy, (problem, workLimit) =>
    searches(problem, typeLimit, strategy.close, workLimit),
  );
}

function* searches(
  problem: Problem,
  limit: TypeLimit,
  close: Strategy['close'],
  workLimit: number,
): Searches {
  const mixWork = MIX_WORK.base + MIX_WORK.perReplica * sum(problem.replicas);
  const mix = yield* freeMix(problem, limit, mixWork);
  if (!mix.ranked) return;
  const [likeliest, ...others] = yield* choices(problem, limit, mix.ranked, mix.used);
  let { ranked } = likeliest;
  let value = 0;
  const usual = { workLimit: close ? DEFAULT_WORK_LIMIT : workLimit };

  // Further types are tried only while their searches end with a quick proof.
  const tried: number[] = [];
  for (let goesOn = true; goesOn;) {
    const isLast = ranked.every(({ length }) => length <= limit.most + tried.length);
    // For one type in one group, every choice has then been searched.
    const isComplete = isLast && ranked.length === 1 && limit.most === 1;
    const admit: Turn['admit'] = (found, { bounds }) => ({
      ...limited(found),
      ...(found.done && isComplete && { bounds: bounds.with(0, Math.min(...tried, found.bounds[0])) }),
    });
    const search = { ...narrowed(problem, limit, ranked, tried.length), ...usual, admit };
    const end = yield* turn(search, ({ found, run }) => ({
      ...outcomeOf(problem, run),
      bound: found.bounds[0],
      isQuick: found.proved && run.work < 2 * mixWork,
    }));
    if (end.isProved) return;
    tried.push(end.bound);
    value = end.value;
    goesOn = end.isQuick && !isLast;
  }

  for (const other of others.slice(0, DOUBT.most)) {
    if (value <= (1 + DOUBT.gap) * other.estimate) continue;
    const search = { ...narrowed(problem, limit, other.ranked), ...usual };
    const end = yield* turn(search, ({ run, wins }) => ({ ...outcomeOf(problem, run), wins }));
    if (end.isProved) return;
    value = end.value;
    if (end.wins) ranked = other.ranked;
  }

  if (!close) return;
  const closing: Turn = {
    start: ({ best, bounds }) => close(problem, mix.state, best, bounds),
    admit: (found, kept) => ({
      ...limited(found),
      best: keepsLimit(limit, found.best) ? found.best : (found.withinTypes ?? kept.best),
    }),
  };
  const { used, isOver } = yield* turn(closing, ({ run }) => ({
    used: typesUsed(limit, run.best),
    isOver: run.proved || workLimit === DEFAULT_WORK_LIMIT || isWithinGap(problem, run.best, run),
  }));
  const winning = ranked.map((types, group) => [...new Set([...used[group], ...types])]);
  if (!isOver) yield* turn(narrowed(problem, limit, winning), () => ({}));
}

/** Unless the limit costs the mix nothing, it ranks the types. Its state serves the closing search. */
type Mix = { ranked: Types; used: Types; state: Uint8Array } | { ranked?: undefined };

function freeMix(problem: Problem, limit: TypeLimit, work: number): Searches<Mix> {
  const isEnough = ({ best, mix, proved }: StepResult): boolean =>
    keepsLimit(limit, best) && (!mix || proved);
  const admit: Turn['admit'] = (found, { bounds }, earlier) => {
    if (isEnough(found)) return found;
    const best = keepsLimit(limit, found.best) ? found.best : (found.withinTypes ?? earlier);
    // The later bounds are about the plans that are best in a free mix.
    return { ...limited(found), best, bounds: bounds.with(0, found.bounds[0]) };
  };
  return turn<Mix>({ pause: (spent) => nextPause(work, spent), admit }, ({ found }) => {
    if (isEnough(found)) return found.done ? {} : undefined;
    const free = found.mix && keepsLimit(limit, found.best) ? found.mix : found.best;
    // The strategy keeps a paused search in memory for as long as its own bytes exist, so this stores a copy.
    return {
      ranked: rankedTypes(problem, limit, free),
      used: typesUsed(limit, free),
      state: found.state.slice(),
    };
  });
}

function outcomeOf(problem: Problem, { best, proved }: StepResult): { value: number; isProved: boolean } {
  return { value: levelsOf(problem, scoreOf(problem, best))[0], isProved: proved };
}

interface Choice {
  readonly ranked: Types;
  readonly estimate: number;
}

/**
 * The ranking knows only the moved replicas, so the master compares it with other types of the mix.
 * @returns the choice with the lowest estimate, then that of the ranking, then the others by their estimates
 */
function* choices(problem: Problem, limit: TypeLimit, first: Types, used: Types): Searches<Choice[]> {
  const others = first.flatMap((types, group) =>
    types.slice(limit.most).flatMap((type) => (used[group].includes(type) ? { group, type } : [])),
  );
  if (others.length === 0) return [{ ranked: first, estimate: 0 }];
  const estimated = (ranked: Types): Searches<Choice> =>
    turn(
      { ...narrowed(problem, limit, ranked), searcher: estimator(), admit: (_, kept) => kept },
      ({ found }) => ({ ranked, estimate: found.bounds[0] }),
    );
  const usual = yield* estimated(first);
  const all = [usual];
  for (const { group, type } of others.slice(0, MOST_COMPARED)) {
    const [{ ranked }] = all;
    all.push(yield* estimated(ranked.with(group, [...new Set([type, ...ranked[group]])])));
    all.sort((a, b) => a.estimate - b.estimate);
  }
  return [...new Set([all[0], usual, ...all])];
}

function limited({ binding }: StepResult): Pick<StepResult, 'binding'> {
  return { binding: [...binding, 'typesPerGroup'] };
}

/** A search with the first types of each group. @param skipped exchanges the last of them for a later one in rank */
function narrowed(problem: Problem, limit: TypeLimit, ranked: Types, skipped = 0): Turn {
  const last = limit.most - 1;
  const chosen = ranked.map((types) => [...types.slice(0, last), types[last + skipped] ?? types[last]]);
  // The gap of an earlier plan is that to a free mix, and the first search has found it too large.
  const from = problem.from && { ...problem.from, gapPpm: 0 };
  const typeLimit = { ...limit, isNarrowed: true } as const;
  return {
    problem: (of) =>
      withTypes({ ...problem, from, gap: problem.gap && { ...problem.gap, of }, typeLimit }, limit, chosen),
    admit: limited,
  };
}
