/** What the holds in today's pod templates cost, from one search without them. */

import { signedMoney } from '../../model/decimal.ts';
import { termsWithoutHold } from '../../model/scheduling/hold-terms.ts';
import { holdIn, isHeld } from '../../model/scheduling/holds.ts';
import { preferredTerms, requiredTerms } from '../../model/scheduling/node-selection.ts';
import { type Snapshot, type Workload, workloadKey } from '../../model/snapshot.ts';
import { someOf } from '../../model/values/prose.ts';
import type { Solve, Solved } from '../solve-request.ts';
import type { Report } from './format.ts';
import { figureText, limitField, priceSetting } from './price-setting.ts';
import { forSafeguard } from './step-effort.ts';
import { OPTIMIZING } from './steps.ts';
import { monthlyAmount } from './wording.ts';

/** Empty unless the search finds a lower bill. */
export async function priceHolds(solved: Solved, solve: Solve): Promise<Pick<Report, 'existingHolds'>> {
  const { snapshot, options } = forSafeguard(solved);
  const workloads = snapshot.workloads.filter(isHeld).map(workloadKey).sort();
  if (workloads.length === 0 || options.steps || !OPTIMIZING.includes(solved.plan.options.strategy))
    return {};
  const { plan: free } = await priceSetting({ snapshot: released(snapshot), options }, solved.plan, solve);
  if (!free) return {};
  const cost = signedMoney(solved.plan.bill.after) - signedMoney(free.bill.after);
  return cost > 0n
    ? { existingHolds: { monthlyCost: monthlyAmount(cost), ...limitField('at-least', free), workloads } }
    : {};
}

function released(snapshot: Snapshot): Snapshot {
  const ownTerms = termsWithoutHold(
    snapshot.nodes.map(({ labels = {}, location }) => ({
      labels: new Map(Object.entries(labels)),
      location,
    })),
  );
  const workloads = snapshot.workloads.map((workload): Workload => {
    if (!isHeld(workload)) return workload;
    const nodeSelectorTerms = ownTerms(requiredTerms(workload));
    const preferred = preferredTerms(workload).filter(({ preference }) => !holdIn([preference]));
    const nodeAffinity = {
      ...(nodeSelectorTerms && { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } }),
      ...(preferred.length > 0 && { preferredDuringSchedulingIgnoredDuringExecution: preferred }),
    };
    return { ...workload, affinity: { ...workload.affinity, nodeAffinity } };
  });
  return { ...snapshot, workloads };
}

export function holdCostText({
  existingHolds,
  currency,
}: Pick<Report, 'existingHolds' | 'currency'>): string {
  if (!existingHolds) return '';
  const { workloads, monthlyCost, limit } = existingHolds;
  return `the location holds of ${someOf(workloads, 30)} cost ${figureText(monthlyCost, limit)} ${currency} a month. To save that, release them and plan again; latency limits can break in between`;
}
