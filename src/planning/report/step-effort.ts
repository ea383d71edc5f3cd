/** How much work the search for a step or an offer gets. */

import { forFigure } from '../../model/options/for-figure.ts';
import { goalOf } from '../../model/options/goals.ts';
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { Plan } from '../../model/plan.ts';
import type { PlanRequest } from '../../model/read-request.ts';
import { totalReplicas } from '../../model/snapshot/placement.ts';
import type { Solved } from '../solve-request.ts';
import { unweighedTraffic } from '../unweighed-traffic.ts';
import { gapOf } from './price-setting.ts';

/** A search that only prices an option gets a share of the plan's work, but enough for a bound and a slow packing. */
const BRIEF_WORK = { share: 0.3, base: 140_000, perReplica: 200, fewReplicas: 1000 };
/** The work units after which the step of a first screen ends. A limit on types needs more, for its free mix and its choices. */
const SCREEN_WORK = { base: 400_000, perReplica: 200, forTypes: 300_000 };
/** A packing of many replicas that the limit cuts off is wasted, and only the usual search prices unweighed traffic. */
export function forScreen({ snapshot, options }: PlanRequest, plan: Plan): PlanRequest {
  const replicas = totalReplicas(snapshot.workloads);
  const isUsual = replicas > BRIEF_WORK.fewReplicas || unweighedTraffic(plan) > 0n;
  if (isUsual || plan.options.strategy !== 'auto' || goalOf(plan.options) !== 'save')
    return { snapshot, options };
  const most =
    SCREEN_WORK.base + SCREEN_WORK.perReplica * replicas + (options.typesPerGroup ? SCREEN_WORK.forTypes : 0);
  return { snapshot, options: { ...options, workLimit: Math.min(most, options.workLimit ?? most) } };
}

/** What steps and offers start from. A long search is meant for the report's own plan. */
export function atUsualEffort({ snapshot, options }: PlanRequest): PlanRequest {
  const isLong = (options.workLimit ?? 0) > DEFAULT_WORK_LIMIT;
  return {
    snapshot,
    options: { ...options, savingCurve: false, ...(isLong && { workLimit: DEFAULT_WORK_LIMIT }) },
  };
}

/**
 * The request for a short search.
 * @param gap ends it unless the replicas are few, because a packing that the limit cuts off is wasted. Without one,
 * many replicas get the usual search.
 */
export function briefly({ request, plan }: Solved, gap?: number): PlanRequest {
  const { snapshot, options } = withoutEarlier(request);
  const replicas = totalReplicas(snapshot.workloads);
  const isLarge = replicas > BRIEF_WORK.fewReplicas;
  if (isLarge && gap === undefined) return forFigure(atUsualEffort({ snapshot, options }));
  const usual = BRIEF_WORK.base + BRIEF_WORK.perReplica * replicas;
  // A limit on types first needs the bound of a free mix.
  const least = usual + (options.typesPerGroup ? BRIEF_WORK.base : 0);
  const workLimit = Math.min(
    options.workLimit ?? DEFAULT_WORK_LIMIT,
    Math.max(least, Math.round(plan.work * BRIEF_WORK.share)),
  );
  const ending = isLarge && gap !== undefined && { gap: gap.toFixed(6) };
  return forFigure({ snapshot, options: { ...ending, ...options, workLimit, savingCurve: false } });
}

/**
 * The request for the price of a safeguard. Where the objective leaves traffic out, two nearly equal plans can have
 * very different bills. Only the usual search then gives the bill that the flag delivers.
 */
export function forSafeguard(solved: Solved): PlanRequest {
  return unweighedTraffic(solved.plan) > 0n
    ? forFigure(atUsualEffort(withoutEarlier(solved.request)))
    : briefly(solved, gapOf(solved.plan) / 2);
}

/** An earlier plan answers only the question of the report's own plan. */
export function withoutEarlier({ snapshot, options: { from: _, ...options } }: PlanRequest): PlanRequest {
  return { snapshot, options };
}
