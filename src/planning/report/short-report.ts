/** The report of a first screen, which has only a few searches beside its plan. */

import { keepsAllNodes } from '../../model/options/goals.ts';
import type { Plan } from '../../model/plan.ts';
import type { Solve, Solved } from '../solve-request.ts';
import { gradualMove, withRepair } from './call-offers.ts';
import type { Report, Step } from './format.ts';
import { type LikelySteps, likelySteps } from './likely-steps.ts';
import { NoSearchLeft } from './price-setting.ts';
import { completeReport } from './report.ts';
import { roomOffer } from './room.ts';

const MOST_SEARCHES = 3;

export interface ShortReport extends Report {
  /** The flags of the steps that can apply, and were not searched. */
  readonly untried?: LikelySteps['others'];
}

/**
 * The remedies for what is wrong come first, and then the likeliest steps. The other figures get what is left.
 * @param plain the report on the plan alone
 */
export async function shortReport(
  first: Solved,
  plain: Report,
  solve: Solve,
  onStep?: (step: Step) => void,
): Promise<ShortReport> {
  if (first.request.options.steps || keepsAllNodes(first.plan.options))
    return completeReport(first, solve, onStep);
  let left = MOST_SEARCHES;
  const counting: Solve = (request) => (left-- > 0 ? solve(request) : Promise.reject(new NoSearchLeft()));
  // No step has the options of a remedy, so these tell the requests apart.
  const remedies = new Map<string, Promise<Plan>>();
  const remedy: Solve = (request) =>
    remedies.getOrInsertComputed(JSON.stringify(request.options), () => counting(request));
  await roomOffer(first, plain.resilience, remedy);
  await gradualMove(first, await withRepair(first, remedy), remedy);
  const { chosen, others } = likelySteps(first, plain, left);
  const report = await completeReport(
    { ...first, onlySteps: chosen },
    (request) => remedies.get(JSON.stringify(request.options)) ?? counting(request),
    onStep,
  );
  return { ...report, untried: others };
}
