/** Guesses without a search which steps of a report would save most. */

import type { Solved } from '../solve-request.ts';
import type { Step, StepId } from './format/steps.ts';
import type { Report } from './format.ts';
import { openSteps } from './steps.ts';
import { monthlyAmount } from './wording.ts';

/** The shares of the bill that are guessed for steps about which the plan says nothing. */
const USUAL_SHARES: Partial<Record<StepId, number>> = {
  'instance-types': 1,
  spot: 1,
  'right-size': 0.4,
  'cross-regions': 0.2,
  arm: 0,
};
/** The share of the idle capacity and the traffic that is guessed for a safeguard, if no blocker counts its nodes. */
const SAFEGUARD_SHARE = 0.25;
/** A blocked node also misses the saving of a cheaper type, which is guessed as this share of its price. */
const TYPE_SHARE = 0.1;
/** Beside a plan that saves, a step is not searched for less than this share of the bill. */
const LEAST_SHARE = 0.01;

export interface LikelySteps {
  /** The steps to search. */
  readonly chosen: readonly StepId[];
  /** All steps that can apply, each with its own flags. */
  readonly open: readonly Pick<Step, 'id' | 'flags'>[];
}

/** @param report on the plan, without steps */
export function likelySteps(first: Solved, report: Report, most: number): LikelySteps {
  const open = openSteps(first);
  const least = Number(report.monthlySaving) > 0 ? LEAST_SHARE * Number(report.monthlyBill.after) : 0;
  const chosen = open
    .map(({ id }) => ({ id, gain: guessedGain(id, report) }))
    .filter(({ gain }) => gain >= least)
    .sort((a, b) => b.gain - a.gain)
    .slice(0, most)
    .map(({ id }) => id);
  return { chosen, open };
}

/** An amount per month, which only ranks the steps. */
function guessedGain(id: StepId, { monthlyBill, cluster, nodes, blockers, plan }: Report): number {
  const bill = Number(monthlyBill.after);
  const share = USUAL_SHARES[id];
  if (share !== undefined) return share * bill;
  const { cpuPercent, memoryPercent } = cluster.after;
  const idle = bill * Math.max(0, 1 - Math.max(cpuPercent, memoryPercent) / 100);
  const zones = new Set(nodes.map(({ zone }) => zone)).size;
  const ofZone = plan.options.reserve?.zoneLoss ? Math.min(idle, bill / zones) : 0;
  const traffic = Number(monthlyAmount(plan.bill.traffic?.after ?? '0'));
  // Freeing a node saves its price only as far as the pods and the reserve do not need it.
  const freed = (...causes: string[]): number => {
    const costs = blockers.map(({ cause, alone }) =>
      causes.includes(cause) ? Number(alone.monthlyCost) : 0,
    );
    const most = Math.max(0, ...costs);
    return Math.min(most, idle - ofZone) + TYPE_SHARE * most;
  };
  if (id === 'zone-room') return ofZone;
  if (id === 'replicated-restarts') return freed('recreate');
  if (id === 'restarts') return freed('recreate', 'empty-dir');
  if (id === 'only-copy') return freed('only-copy');
  if (id === 'local-routing') return traffic;
  return SAFEGUARD_SHARE * (traffic + idle);
}
