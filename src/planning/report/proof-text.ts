/** What is proved about a plan, in words: its status, its gap and their conditions. */

import { formatMoney, HOURS_PER_MONTH, signedMoney } from '../../model/decimal.ts';
import { FAULT, openLevel } from '../../model/options/objective.ts';
import type { Level, Plan } from '../../model/plan.ts';
import { counted } from '../../model/values/counted.ts';
import { unweighedTraffic } from '../unweighed-traffic.ts';
import { policyAim } from './calls.ts';
import { sparedRestartsText } from './downtime.ts';
import type { Step } from './format/steps.ts';
import { type Reader, settingNames } from './setting-names.ts';
import { CENT, monthlyAmount, percent, roughly } from './wording.ts';

/** Options that are in force without any flag, so their API names would mean nothing to the reader. */
const LIMITS: Readonly<Record<string, string>> = {
  allowRecreate: 'no downtime',
  restarts: 'restarting only replicated workloads',
  keepSpread: 'keeping workloads spread',
  exclude: 'excluded nodes or workloads',
  maxMoves: 'the number of moves',
  maxSlots: 'the number of slots',
  maxDowntime: 'the number of restarts',
  keepRoom: 'room for pending pods',
  gpuHeadroom: 'CPU and memory for idle GPUs',
  pools: 'node group minimums',
  typesPerGroup: 'the number of new types per node group',
  reserve: 'the reserve',
  keepLatency: 'keeping calls as fast',
  keepMajority: 'keeping majorities apart',
  keepLoad: 'the load on locally routed replicas',
  latencyIn: 'latency limits during the moves',
  workLimit: 'the length of the search',
  minimumSaving: 'the minimum saving',
  budgets: 'the disruption budget per slot',
};

export function status(plan: Plan, reader?: Reader): string {
  const { status, objective, binding, options, cost, bill, violations = [] } = plan;
  if (violations.length > 0) return `infeasible: ${counted(violations.length, 'broken rules')}`;
  const open = openLevel(objective.levels);
  if (options.makeRoom)
    return roomStatus(
      { objective, cost },
      binding.map((option) => LIMITS[option] ?? option),
      options.openable?.length ?? 0,
    );
  const proof =
    status === 'optimal' || !open
      ? 'proved optimal'
      : options.rebalance
        ? rebalanceGap(objective.levels)
        : `${open.name === 'weighted' ? '' : `${open.name} `}gap at most ${percent(open.gap)}${marginCondition(open)}`;
  const limits = binding.map((option) => LIMITS[option] ?? option).join(', ');
  return `checked; ${proof} for the existing ${options.openable ? 'and catalog ' : ''}nodes and movable pods${gatheringCaveat({ bill, objective, cost, options })}${movePriceCondition({ options, cost }, reader)}${limits && `; limited by ${limits}`}${sparedRestartsText(plan)}`;
}

/** The condition under which a proof or a gap holds. Empty if moves are free. */
function movePriceCondition({ options, cost }: Pick<Plan, 'options' | 'cost'>, reader?: Reader): string {
  const alpha = options.objective.kind === 'weighted' ? options.objective.alpha : '0';
  return Number(alpha) > 0
    ? `, if a move must save ${roughly(monthlyAmount(alpha))} ${cost.currency} a month (${settingNames(reader, '--alpha')})`
    : '';
}

/** Follows a gap that holds only for the plans which keep the solver's margin. Empty for any other. */
export function marginCondition(open: { isWithinMargin: boolean } | undefined): string {
  return open?.isWithinMargin ? ' within the margin for an outage' : '';
}

/** The gap of a step that a longer search could close. */
export function shownGap({
  gap = '0',
  gapWithinMargin = gap,
}: Pick<Step, 'gap' | 'gapWithinMargin'>): string {
  return gapWithinMargin;
}

/** What a proof or a gap leaves out: the charges of the calls for which only a rise counts. Empty if there are none. */
export function gatheringCaveat(plan: Pick<Plan, 'bill' | 'objective' | 'cost' | 'options'>): string {
  const left = unweighedTraffic(plan);
  if (left === 0n) return '';
  return `, apart from what gathering pods could save on ${roughly(monthlyAmount(left))} ${plan.cost.currency} a month of traffic`;
}

/** A plan without moves would otherwise read as a proof that nothing can be saved. Empty for other plans. */
export function idleCondition(plan: Plan, reader?: Reader): string {
  return plan.objective.moves === 0 && plan.options.maxMoves > 0 ? movePriceCondition(plan, reader) : '';
}

/**
 * Such as `at most 900 USD a month better`. It says "better", because the amount includes the price of moves. Undefined
 * unless the first level without a proof is about money.
 */
export function gapInMoney({ status, objective, cost, options }: Plan): string | undefined {
  const open = openLevel(objective.levels);
  if (status !== 'feasible' || options.makeRoom || !open || !['weighted', 'price'].includes(open.name))
    return undefined;
  return Number(open.gap) > 0 ? betterBy(open, cost.currency) : undefined;
}

function betterBy({ value, bound }: Pick<Level, 'value' | 'bound'>, currency: string): string {
  const monthly = (signedMoney(value) - signedMoney(bound)) * BigInt(HOURS_PER_MONTH);
  // The amount is an upper bound, so it is rounded up to the digits that `roughly` shows.
  const step = monthly < 1000n * CENT ? CENT : 100n * CENT;
  return `at most ${roughly(formatMoney(((monthly + step - 1n) / step) * step))} ${currency} a month better`;
}

/** What the integer program added to the start of the strategy `ilp`. */
export function programText({ warnings }: Plan): string {
  return warnings.find(({ cause }) => cause?.startsWith('ilp-'))?.message ?? '';
}

/** Whether no plan meets more of a request that this one meets only in part. A longer search then cannot help. */
export function isProvedUnmet({ objective }: Plan): boolean {
  return objective.levels.some(
    ({ name, value, gap }) => name === 'unmet' && Number(value) > 0 && Number(gap) === 0,
  );
}

/** The status of a plan for a saving, without the terms of the optimizer. */
export function proofText(plan: Plan): string {
  const { options, objective, violations = [] } = plan;
  const isDone = objective.moves === 0 && !plan.opened?.length && !plan.room?.unplaced.length;
  if (violations.length > 0) return status(plan);
  if (options.makeRoom) return isDone ? "checked against the scheduler's rules" : status(plan);
  if (policyAim(plan)) return `checked. The strategy ${options.strategy} does not minimize the bill`;
  const open = plan.status === 'optimal' ? undefined : openLevel(objective.levels);
  const scope = `for these ${options.openable ? 'node types' : 'nodes'} and settings`;
  const condition = gatheringCaveat(plan) + idleCondition(plan);
  if (!open) return `checked, and proved the best plan ${scope}${condition}`;
  if (options.rebalance)
    return `checked; ${rebalanceGap(objective.levels)} ${scope}${sparedRestartsText(plan)}`;
  if (isProvedUnmet(plan)) return `checked, and proved that no plan meets more of the request ${scope}`;
  const within = marginCondition(open);
  if (Number(open.gap) === 0)
    return `checked, and proved the ${open.name === 'price' ? 'cheapest' : 'best'} plan ${scope}${within}${condition}`;
  const amount = gapInMoney(plan);
  return amount
    ? `checked. The best plan ${scope}${within} is ${amount} (${percent(open.gap)})${condition}${sparedRestartsText(plan)}`
    : `checked; ${open.name} gap at most ${percent(open.gap)} ${scope}${gatheringCaveat(plan)}${sparedRestartsText(plan)}`;
}

/** What the first level without a proof leaves open. */
function rebalanceGap(levels: Plan['objective']['levels']): string {
  const level = levels.findIndex(({ gap }) => Number(gap) > 0);
  const { name, value, bound } = levels[level];
  const open = Number(value) - Number(bound);
  if (name === 'moves') return `up to ${counted(open, 'fewer moves')} may do`;
  return level === FAULT.missedLimits
    ? `a plan that meets up to ${counted(open, 'more limits')} may exist`
    : 'a more even plan may exist';
}

/** @param offers the number of pools, each an instance type in a zone */
function roomStatus(
  { objective, cost }: Pick<Plan, 'objective' | 'cost'>,
  limits: readonly string[],
  offers: number,
): string {
  const { name, value = '0', bound = '0' } = objective.levels.find((level) => Number(level.gap) > 0) ?? {};
  const open =
    name === 'unmet'
      ? `at most ${counted(Number(value) - Number(bound), 'more pods')} could fit`
      : name === 'moves'
        ? Number(bound) > 0
          ? `as many pods need at least ${counted(Number(bound), 'moves')}`
          : 'fewer moves are not ruled out'
        : `the best choice of new nodes and moves is ${betterBy({ value, bound }, cost.currency)}`;
  const proof = name ? open : 'proved that no plan fits more pods, or as many at less cost';
  const among = `among the existing nodes${offers > 0 ? ` and ${counted(offers, 'offered types')}` : ''}`;
  return `checked; ${proof}, ${among}${limits.length > 0 ? `; limited by ${limits.join(', ')}` : ''}`;
}
