import { openLevel } from '../../../src/model/options/objective.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { formatAmount, percent, roughly } from '../../../src/planning/report/wording.ts';

export const number = new Intl.NumberFormat('en-US', { maximumFractionDigits: 2 }).format;

/** Cents would make an estimate look exact. */
export function amount(money: string, isEstimated = false): string {
  return isEstimated ? roughly(money) : formatAmount(money);
}

export function dateTime(time: string | number): string {
  return new Date(time).toLocaleString('en-US', {
    month: 'short',
    day: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
  });
}

/** The server's days are those of UTC. */
export function date(time: number): string {
  return new Date(time).toLocaleDateString('en-US', { dateStyle: 'medium', timeZone: 'UTC' });
}

/** Such as `zone, region, or cloud`. */
export function anyLevel(levels: readonly string[]): string {
  return new Intl.ListFormat('en-US', { type: 'disjunction' }).format(levels);
}

export function age(seconds: number): string {
  if (seconds < 7_200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3_600)} h` : `${Math.floor(seconds / 86_400)} days`;
}

/** The gap of the first objective that is not proved. */
export function gapOf({ status, objective }: Pick<Plan, 'status' | 'objective'>): string {
  if (status === 'infeasible' || status === 'unknown') return status;
  const open = openLevel(objective.levels);
  if (status === 'optimal' || !open || Number(open.gap) === 0) return '0 %';
  return `≤ ${percent(open.gap)}${open.name === 'weighted' ? '' : ` (${open.name})`}`;
}
