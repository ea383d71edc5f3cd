/** Reports the events that the cluster can absorb before and after a plan, and the cost of its reserve. */
import { billOf } from '../../model/bill/statement.ts';
import { type Resilience, resilienceOf } from '../../model/check/resilience.ts';
import { maxBigint } from '../../model/decimal.ts';
import type { Plan } from '../../model/plan.ts';
import { type Solve, type Solved, solveWithinLimits } from '../solve-request.ts';
import type { Report } from './format.ts';
import { briefly } from './steps.ts';
import { monthlyAmount, roughly, signedMoney } from './wording.ts';

const WORDS = {
  rollouts: 'workloads without room to roll out',
  nodeLoss: 'node losses that leave pods Pending',
  scaleUp: 'HPAs that cannot grow',
} as const;

/** The result of a short search without the reserve. Undefined if the plan has no reserve. */
export async function planWithoutReserve(solved: Solved, solve: Solve): Promise<Plan | undefined> {
  if (!solved.plan.options.reserve) return undefined;
  const { snapshot, options } = briefly(solved);
  return (await solveWithinLimits({ snapshot, options: { ...options, reserve: 'none' } }, solve)).plan;
}

export function resilienceReport({ request, plan }: Solved, unreserved?: Plan): Report['resilience'] {
  const { before, after } = resilienceOf(request.snapshot, plan);
  const counts = (part: keyof Resilience) => ({
    before: before[part].failing.length,
    after: after[part].failing.length,
    total: after[part].total,
  });
  const extra = unreserved && signedMoney(billOf(plan).after) - signedMoney(billOf(unreserved).after);
  return {
    rollouts: counts('rollouts'),
    nodeLoss: counts('nodeLoss'),
    scaleUp: counts('scaleUp'),
    ...(extra !== undefined && { monthlyCost: monthlyAmount(maxBigint(extra, 0n)) }),
  };
}

/** Leaves out what the cluster does not have, such as HPAs. */
export function resilienceText(resilience: Report['resilience']): string {
  return (['rollouts', 'nodeLoss', 'scaleUp'] as const)
    .filter((part) => resilience[part].total > 0)
    .map((part) => {
      const { before, after, total } = resilience[part];
      return `${WORDS[part]} ${before} → ${after} of ${total}`;
    })
    .join('; ');
}

export function reserveCostText({ resilience, currency }: Pick<Report, 'resilience' | 'currency'>): string {
  const { monthlyCost } = resilience;
  if (monthlyCost === undefined) return '';
  return `costs ${roughly(monthlyCost)} ${currency} a month; --reserve none plans without it`;
}
