import type { ResolvedOptions } from '../options.ts';
import type { Budget } from './forms.ts';

/**
 * Rule max-downtime, as a budget on the plan's recreate moves.
 * @param recreate 1 where replicas move by recreate, [workload]
 */
export function downtimeBudget(
  recreate: Uint8Array,
  { maxDowntime }: Pick<ResolvedOptions, 'maxDowntime'>,
): Budget {
  const weight = new Map([...recreate.entries()].filter(([, is]) => is > 0));
  return { rule: 'max-downtime', over: 'plan', weight, most: maxDowntime };
}
