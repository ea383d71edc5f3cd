/** Chooses the exchange of nodes with the highest expected saving, and says how much work it is worth. */

import { keepsTypes } from '../../core/chosen-types.ts';
import { EMPTY_SCHEDULE } from '../../core/schedule.ts';
import { sum } from '../../core/sum.ts';
import type { Task } from '../../core/task.ts';
import { evaluate, levelsOf } from '../../costs/levels.ts';
import { scoreOf } from '../../objective/objective.ts';
import type { ReservedProblem } from '../../reserve/scenarios.ts';
import type { Context } from '../context.ts';
import type { Packing } from '../packing/packing.ts';
import { type FailedExchange, leastReachable, type State } from '../state.ts';
import { CHANCE, DRAWS, EXCHANGES, TRIAL } from '../tuning.ts';
import { exchangeSources, type NodeExchange, repackedCount } from './exchange-draws.ts';
import { Fleets } from './fleets.ts';

export interface Choice {
  readonly exchange: NodeExchange;
  /** The share of room that its fleet has to spare after the loss of its largest node. */
  readonly margin: number;
  /** The earlier tries of its kind that were not hopeless. */
  readonly tries: number;
  /** The work units that its saving is worth. */
  readonly worth: number;
}

interface Candidate {
  readonly choice: Choice;
  /** Its saving, times the chance that its try succeeds. */
  readonly expectedSaving: number;
}

export interface ExchangeBudget {
  /** The work units that the plan's whole saving is worth. */
  readonly units: number;
  /** Those that the phase may still use. */
  readonly left: number;
}

/** The best of some random exchanges that the master's rows and the bound allow. Undefined if none is worth its work. */
export function* mostPromising(
  context: Context,
  problem: ReservedProblem,
  state: State,
  packing: Packing,
  { units, left }: ExchangeBudget,
): Task<Choice | undefined> {
  const { best, effort, failedExchanges = [] } = state;
  const { open, replicas, options } = packing;
  const fleets = new Fleets(packing, context.model);
  const marginOf = fleets.marginsBeside(open.members);
  const score = scoreOf(problem, best);
  const [value] = levelsOf(problem, score);
  const gap = value - leastReachable(state, value);
  const mostSaving = gap + EXCHANGES.moreMoves * options.alpha * replicas.count;
  const saved = Math.max(0, evaluate(problem, EMPTY_SCHEDULE).price - score.price);
  const workPrice =
    ((saved + EXCHANGES.gapShare * gap) / units) * (1 + effort.spent / EXCHANGES.doublingWork);
  const failuresByPart = Map.groupBy(failedExchanges, ({ part }) => part);
  /** @param toBeat the highest expected saving so far */
  const assess = (exchange: NodeExchange, toBeat: number): Candidate | 'not-worth-it' | 'over-limit' => {
    const { closed, opened, parts, spareMoves } = exchange;
    if (spareMoves < 0 || (packing.isLimited && exchange.saving <= 0)) return 'over-limit';
    const failures = failuresByPart.get(parts[0].index) ?? [];
    const tries = failures.filter(({ kind, isHopeless }) => kind === exchange.kind && !isHopeless).length;
    const saving = Math.min(exchange.saving, gap);
    const work = workOf(exchange, tries);
    const needed = Math.max(toBeat, workPrice * work);
    packing.evaluations += failures.length;
    if (work > left || exchange.saving > mostSaving) return 'not-worth-it';
    if (saving * chanceOf(exchange, Infinity, failures) <= needed) return 'not-worth-it';
    if (!packing.mayEmpty(closed, opened)) return 'over-limit';
    const fleet = [...open.members.filter((node) => !closed.includes(node)), ...opened];
    if (!keepsTypes(problem.typeLimit, fleet)) return 'not-worth-it';
    const margin = marginOf(fleet);
    const expectedSaving = saving * chanceOf(exchange, margin, failures);
    const choice = { exchange, margin, tries, worth: saving / workPrice };
    return expectedSaving > needed ? { choice, expectedSaving } : 'not-worth-it';
  };
  let leading: Candidate | undefined;
  for (const { draws, draw } of exchangeSources(context, problem, packing)) {
    let [counted, drawn] = [0, 0];
    for (; counted < draws && drawn < DRAWS.mostWithRefused * draws; drawn++) {
      const candidate = assess(draw(), leading?.expectedSaving ?? 0);
      // A draw that a limit on moves or slots refuses is made again.
      if (candidate !== 'over-limit') counted++;
      if (typeof candidate === 'object') leading = candidate;
    }
    yield drawn + fleets.takeWork() + packing.takeWork();
  }
  return leading?.choice;
}

/** An estimate of the work units of a try. */
function workOf({ parts }: NodeExchange, tries: number): number {
  const replicas = sum(parts.map((part) => (part.replicas * repackedCount(part)) / part.present.length));
  const placements = replicas * sum(parts.map(repackedCount));
  const { base, perPlacement, growth } = EXCHANGES.work;
  return (base + perPlacement * placements) * (1 + growth * Math.min(TRIAL.mostGrowth, tries));
}

/** @param failures those in the exchange's part of the cluster */
function chanceOf(exchange: NodeExchange, margin: number, failures: readonly FailedExchange[]): number {
  if (margin < 0) return 0;
  const { least, most, easyMargin, reach, doubt } = CHANCE;
  let ofKind = 0;
  let ofSource = 0;
  let easier = 0;
  for (const { kind, source, price, margin: known, isHopeless, spareMoves } of failures) {
    // A try with far fewer moves to spare says nothing about this one.
    if (spareMoves !== undefined && 2 * spareMoves + 1 < exchange.spareMoves) continue;
    const isOfSource = source === exchange.source;
    ofKind += Number(kind === exchange.kind);
    ofSource += Number(isOfSource);
    // More money or about as much room has not been enough.
    const wasEasier = (isOfSource && price >= exchange.price) || (known < 1 && reach * known >= margin);
    easier += Number(isHopeless && wasEasier);
  }
  const first = least + (most - least) * Math.min(1, margin / easyMargin);
  return first / (1 + doubt.kind * ofKind) / (1 + doubt.source * ofSource) / (1 + doubt.hopeless * easier);
}
