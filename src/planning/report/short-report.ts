/** The report of a first screen, which has only a few searches beside its plan. */

import { keepsAllNodes } from '../../model/options/goals.ts';
import type { Plan } from '../../model/plan.ts';
import type { Solve, Solved } from '../solve-request.ts';
import { unweighedTraffic } from '../unweighed-traffic.ts';
import { gradualMove, withRepair } from './call-offers.ts';
import type { Step } from './format/steps.ts';
import type { Report } from './format.ts';
import { likelySteps } from './likely-steps.ts';
import { NoSearchLeft } from './price-setting.ts';
import { completeReport } from './report.ts';
import { roomOffer } from './room.ts';

const MOST_SEARCHES = 3;
/** Work units that take about a second. */
const LONG_PLAN = 500_000;

export interface ShortReport extends Report {
  /** The flags of the steps that can apply, and were not searched to an end. */
  readonly untried?: readonly (readonly string[])[];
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
  // With traffic that the objective leaves out, no step's search may end early, so each takes longer than the plan.
  if (unweighedTraffic(first.plan) > 0n && first.plan.work > LONG_PLAN) left = Math.min(left, 1);
  const { chosen, open } = likelySteps(first, plain, left);
  const report = await completeReport(
    { ...first, onlySteps: chosen },
    (request) => remedies.get(JSON.stringify(request.options)) ?? counting(request),
    onStep,
  );
  const isOpen = ({ id }: Pick<Step, 'id'>): boolean =>
    !chosen.includes(id) || report.steps.some((step) => step.id === id && step.status === 'unsettled');
  return { ...report, untried: open.filter(isOpen).map(({ flags }) => flags) };
}
