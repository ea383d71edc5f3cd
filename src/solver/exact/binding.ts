import { hasLatencyLimits, type Problem } from '../../model/problem.ts';
import { priceBound } from '../costs/levels.ts';
import type { Weights } from './instance-types.ts';

/**
 * The options that may exclude a better plan. An option is left out only if a plan just beyond it would be no better,
 * even at the lowest possible price.
 * @param value the weighted value of the best plan
 * @param latencyBinds whether latency limits during the plan may have excluded a schedule
 */
export function bindingOf(
  problem: Problem,
  weights: Weights,
  value: number,
  latencyBinds: boolean,
): string[] {
  const { maxSlots, maxMoves, movableReplicas } = problem;
  const price = priceBound(problem) * weights.price;
  const mayBeBetter = (moves: number, slots: number) =>
    price + weights.move * moves + weights.slot * slots < value;
  const names: string[] = [];
  if (latencyBinds && problem.latencyIn !== 'end' && hasLatencyLimits(problem) && mayBeBetter(1, 1)) {
    names.push('latencyIn');
  }
  if (maxMoves < movableReplicas && mayBeBetter(maxMoves + 1, 1)) names.push('maxMoves');
  if (maxSlots < Math.min(maxMoves, movableReplicas) && mayBeBetter(maxSlots + 1, maxSlots + 1)) {
    names.push('maxSlots');
  }
  return names;
}
