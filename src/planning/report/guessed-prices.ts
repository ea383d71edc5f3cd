import { builtInType } from '../../kubernetes/machines/built-in.ts';
import type { Report } from './format.ts';

/** Whether flat rates set the report's main figure: the price of a removed node, or else of any node. */
export function isGuessed({ plan, nodes, warnings }: Pick<Report, 'plan' | 'nodes' | 'warnings'>): boolean {
  if (!plan.assumptions?.estimatedPrices) return false;
  // Beside given prices, each estimate has a warning whose subject begins with the instance type.
  const estimated = warnings.flatMap(({ code, subject }) =>
    code === 'price-estimated' ? subject.split(',')[0] : [],
  );
  const removed = nodes.filter(({ outcome }) => outcome === 'removed');
  return (removed.length > 0 ? removed : nodes).some(
    ({ instanceType = 'no instance type', pricePerHour }) =>
      Number(pricePerHour) > 0 &&
      !builtInType(instanceType) &&
      (estimated.length === 0 || estimated.includes(instanceType)),
  );
}

export const GUESSED = 'Prices are guessed from flat AWS rates, and may be many times yours.';
