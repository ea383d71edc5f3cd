/** The one way in which a report asks what a setting would cost or save. */

import { signedMoney } from '../../model/decimal.ts';
import { isForFigure } from '../../model/options/for-figure.ts';
import { goalOf } from '../../model/options/goals.ts';
import { levelsWithinMargin, priceLevel } from '../../model/options/objective.ts';
import type { Level, Plan } from '../../model/plan.ts';
import { type PlanRequest, readBaseRequest } from '../../model/read-request.ts';
import type { Solve, Solved } from '../solve-request.ts';
import type { FigureLimit } from './format/resilience.ts';
import { roughly } from './wording.ts';

/** Beyond this gap, a longer search may change a figure by more than a reader expects of an estimate. */
const WIDE_GAP = 0.03;

/** Thrown by a `Solve` that allows only so many searches. The setting then has no figure. */
export class NoSearchLeft extends Error {}

export interface PricedSetting {
  /** Absent if the setting has no figure. */
  readonly plan?: Plan;
  /** Why the reader refuses the setting beside the request's others. */
  readonly refusal?: string;
}

/**
 * Plans a request as its flags would: the reader gives it its own defaults. A plan that gives up more of a drain, a
 * repair or a target than the usual one is cheaper or dearer for that reason, so it prices nothing.
 * @param asked the report's request with the setting
 * @param usual the plan that the figure is compared with
 */
export async function priceSetting(asked: PlanRequest, usual: Plan, solve: Solve): Promise<PricedSetting> {
  const request = readBaseRequest(asked);
  if ('errors' in request) return { refusal: request.errors[0].message };
  const plan = await solve(request).catch((error) => {
    if (!(error instanceof NoSearchLeft)) throw error;
  });
  return !plan || meetsFewerGoals(plan, usual) ? {} : { plan };
}

/** A setting that adds a goal is not compared, because only its plan lists what that goal lacks. */
function meetsFewerGoals(plan: Plan, usual: Plan): boolean {
  const [asked, given] = [plan.options, usual.options];
  if (goalOf(asked) !== goalOf(given) || asked.repair !== given.repair) return false;
  const [lacks, lacked] = [shortfallsOf(plan), shortfallsOf(usual)];
  return lacks.some((shortfall, i) => shortfall > lacked[i]);
}

function shortfallsOf({ unmet = [], unreached = [], objective }: Plan): number[] {
  const level = objective.levels.find(({ name }) => name === 'unmet');
  return [unmet.length, unreached.length, Number(level?.value ?? 0)];
}

/** The level that holds the price. */
export function levelOf({ objective: { levels } }: Plan): Level {
  return priceLevel(levels) ?? levels[0];
}

/** That level with the bound that a longer search could reach. */
function searchedLevelOf(plan: Plan): Level {
  return levelsWithinMargin([levelOf(plan)])[0];
}

/** How much lower than the plan's the best objective may be, in 10⁻¹² of the currency per hour. */
export function gapAmount(plan: Plan): bigint {
  const { value, bound } = searchedLevelOf(plan);
  return signedMoney(value) - signedMoney(bound);
}

export function gapOf(plan: Plan): number {
  return Number(searchedLevelOf(plan).gap);
}

/**
 * A figure's search ends early at a work limit, with calls, and where waiting pods count for the reserve. That does not matter once its
 * bound has come within 1 % of its saving.
 */
export function lowerBoundField(plan: Plan, first: Solved): { isLowerBound?: true } {
  const { objective, options, room } = plan;
  const mayEndEarly =
    plan.stoppedBy === 'work-limit' ||
    objective.traffic ||
    objective.communication ||
    (options.reserve && room?.places.length);
  if (!isForFigure(plan) || !mayEndEarly) return {};
  const saving = signedMoney(first.plan.bill.whole.before) - signedMoney(plan.bill.after);
  return 100n * gapAmount(plan) >= saving ? { isLowerBound: true } : {};
}

/** The words before a step's saving: `at least ` or nothing. */
export function savingQualifier({ isLowerBound }: { isLowerBound?: boolean | undefined }): string {
  return isLowerBound ? 'at least ' : '';
}

/** The field that marks a figure as a limit, if a search behind it ended far from its bound. */
export function limitField(
  limit: FigureLimit,
  ...searched: readonly (Plan | undefined)[]
): { limit?: FigureLimit } {
  return searched.some((plan) => plan && gapOf(plan) > WIDE_GAP) ? { limit } : {};
}

/** Such as `at most 307`. */
export function figureText(amount: string, limit: FigureLimit | undefined): string {
  return limit ? `${limit.replace('-', ' ')} ${roughly(amount)}` : roughly(amount);
}
