import { money } from '../../src/model/decimal.ts';
import { FAULTS } from '../../src/model/options/objective.ts';
import { isItemized } from '../../src/model/plan/statement.ts';
import type { Plan, Unreached } from '../../src/model/plan.ts';
import { savedPercent } from '../../src/model/score.ts';
import { counted } from '../../src/model/values/counted.ts';
import { type ListedMove, listedMoves } from '../../src/planning/report/moves.ts';
import { joinedWarnings, withHoldFlag } from '../../src/planning/report/warning-text.ts';
import { hourly, pendingLines, percent } from '../../src/planning/report/wording.ts';
import { textTable } from './text-table.ts';

/** Every move and remark, for `-o wide`. */
export function planDetails(plan: Plan, moves: readonly ListedMove[] = listedMoves(plan)): string {
  return paragraphs([
    [`Solver    ${statusOf(plan)}`, `Options   ${optionsOf(plan)}`],
    moveTable(moves),
    ...remarks(plan),
  ]);
}

export function moveTable(moves: readonly ListedMove[]): string[] {
  if (moves.length === 0) return [];
  const hasReasons = moves.some(({ reason }) => reason);
  return textTable([
    ['Slot', 'Workload', 'Replica', 'From', 'To', 'Mode', ...(hasReasons ? ['Reason'] : [])],
    ...moves.map(({ slot, workload, replica, from, to, mode, reason = '' }) => [
      `${slot}`,
      workload,
      replica,
      from,
      to,
      mode,
      ...(hasReasons ? [reason] : []),
    ]),
  ]);
}

function remarks(plan: Plan): string[][] {
  return [
    savingCurve(plan),
    returnable(plan),
    pending(plan),
    listed('Rules this plan breaks', plan.violations ?? []),
    listed('Unmet demands', plan.unmet ?? []),
    listed('Moves that could not be scheduled', (plan.unreached ?? []).map(withRule)),
    listed('Rules already broken', plan.inherited),
    listed(
      'Warnings',
      joinedWarnings(plan.warnings, 70).map(({ message }) => ({ message: withHoldFlag(message) })),
    ),
  ];
}

export function paragraphs(sections: readonly string[][]): string {
  return `${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

/** A percentage is claimed only when every node has a price. */
export function costLine(plan: Plan, unpriced = 0, nodes = 0): string {
  const { cost, assumptions } = plan;
  const bill = { ...plan.bill, ...plan.bill.whole };
  const [before, after, saved] = [bill.before, bill.after, bill.saved].map(
    isItemized(plan.bill) ? hourly : String,
  );
  if (unpriced > 0 && unpriced === nodes && money(bill.before) + money(bill.after) === 0n)
    return 'unknown, because no node has a price';
  const share =
    unpriced === 0
      ? ` (${savedPercent(money(bill.before), money(bill.after))} %)`
      : `; ${unpriced} of ${nodes} nodes ${unpriced === 1 ? 'has' : 'have'} no price`;
  return `${before} -> ${after} ${cost.currency} per hour, saves ${saved}${share}${assumptions?.estimatedPrices ? ', estimated' : ''}`;
}

const STOPPED = {
  proof: '',
  gap: ', the wanted gap was reached',
  'strategy-end': ', the strategy finished',
  'work-limit': ', the work limit was reached',
  stopped: ', stopped',
} satisfies Record<Plan['stoppedBy'], string>;

function statusOf({ status, stoppedBy, strategy, work, objective, binding, violations = [] }: Plan): string {
  const by = `(${strategy}, ${counted(work, 'work units')})`;
  const limits = binding.length > 0 ? `, limited by ${binding.join(', ')}` : '';
  if (status === 'optimal') return `proved optimal${limits} ${by}`;
  if (violations.length > 0)
    return `infeasible: ${counted(violations.length, 'broken rules')}, see below ${by}`;
  const gaps = objective.levels.map(({ name, gap, withinMargin }, level) =>
    name === 'weighted'
      ? gapText(gap, withinMargin?.gap)
      : `${(objective.faults && FAULTS.at(level)) ?? name} ${gapText(gap, withinMargin?.gap)}`,
  );
  return `${status}, ${gaps.join(', ')}${STOPPED[stoppedBy]} ${by}`;
}

function optionsOf({ options, bill }: Plan): string {
  const price = isItemized(bill) ? 'bill' : 'price';
  const { objective, maxSlots, maxMoves, latencyIn } = options;
  const others = [
    ...(options.preferencePrice === undefined ? [] : ['preferences']),
    ...(options.communicationPrice === undefined ? [] : ['communication']),
  ];
  const minimised =
    objective.kind === 'weighted'
      ? `${[price, ...others].join(' + ')} + ${objective.alpha} x (moves + slots)`
      : [price, ...others, 'moves', 'slots'].join(', then ');
  return `minimize ${options.rebalance ? 'missed limits, then uneven spreads, then moves' : minimised}; at most ${counted(maxMoves, 'moves')} in ${counted(maxSlots, 'slots')}; latency in ${latencyIn}`;
}

export function savingCurve({ savingCurve = [], cost }: Plan): string[] {
  if (savingCurve.length === 0) return [];
  const rows = savingCurve.map((point) => [
    String(point.moves),
    String(point.slots),
    point.bill ?? point.cost,
  ]);
  return ['Partial plans:', ...textTable([['Moves', 'Slots', `${cost.currency}/h after`], ...rows])];
}

function returnable({ returnable, cost }: Plan): string[] {
  if (returnable.length === 0) return [];
  const prices = returnable.map(({ node, pricePerHour }) => {
    return `  ${node}  ${pricePerHour === undefined ? 'unknown price' : `${pricePerHour} ${cost.currency}/h`}`;
  });
  return ['Already empty, can be removed without a move:', ...prices];
}

function pending(plan: Plan): string[] {
  const { wouldFit = [], room } = plan;
  if (room)
    return listed(
      'Pending pods',
      pendingLines(plan, Number.POSITIVE_INFINITY).map((message) => ({ message })),
    );
  if (wouldFit.length === 0) return [];
  const places = wouldFit.map(({ workload, node }) => `  ${workload} on ${node}`);
  return [
    'Pending workloads that would fit after the plan (one replica, each checked separately):',
    ...places,
  ];
}

function withRule({ rule, message }: Unreached): { message: string } {
  return { message: rule === undefined ? message : `${message} (${rule})` };
}

function listed(title: string, entries: readonly { message: string }[]): string[] {
  return entries.length === 0 ? [] : [`${title}:`, ...entries.map(({ message }) => `  ${message}`)];
}

function gapText(gap: string, withinMargin = gap): string {
  return `gap ${percent(gap)}${withinMargin === gap ? '' : ` (${percent(withinMargin)} within the margin for an outage)`}`;
}
