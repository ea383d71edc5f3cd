import { hasLatencyLimits } from '../../model/problem.ts';
import type { Layout } from './layout.ts';

/** Sizes up to which every set of moves is tried, and the work units that this may take at any work limit. */
const SMALL = { replicas: 12, nodes: 8, work: 400_000 };

/**
 * Visits every set of moves that can be made one after another.
 * @param visit returns whether further moves could lead to something better. It stops once `isSpent()`.
 * @returns whether that covered every plan
 */
export function enumerate(
  layout: Layout,
  workLimit: number,
  visit: (isSpent: () => boolean) => boolean,
): boolean {
  const { problem, state } = layout;
  if (problem.movableReplicas > SMALL.replicas || problem.nodes > SMALL.nodes) return false;
  const limit = layout.work + Math.min(SMALL.work, workLimit);
  const isSpent = (): boolean => layout.work > limit;
  const seen = new Set<string>();
  layout.isOrderSensitive = false;
  const extend = (made: readonly number[]): void => {
    seen.add(made.join());
    if (!visit(isSpent)) return;
    for (let group = 0; group < problem.groups; group++)
      for (let target = 0; target < problem.nodes && state.left[group] > 0 && !isSpent(); target++) {
        const next = [...made, group * problem.nodes + target].sort((a, b) => a - b);
        layout.evaluations += 20;
        if (seen.has(next.join()) || !layout.move(group, target)) continue;
        extend(next);
        layout.rollBack(layout.changes.length - 1);
      }
  };
  extend([]);
  // Moves that are allowed only together, such as a swap on a resource that is not transient, were not tried.
  const isSerial =
    problem.transient.every(Boolean) && !hasLatencyLimits(problem) && !problem.routing?.loads.length;
  return isSerial && !layout.isOrderSensitive && !isSpent();
}
