import { missingFrom } from '../../model/check/missing.ts';
import type { ResolvedOptions } from '../../model/options.ts';
import type { Plan, Unreached } from '../../model/plan.ts';
import type { Problem } from '../../model/problem.ts';
import type { Missing } from '../policies/pending-moves.ts';

/** The part of a placement that is not reached; the exit check says why. Undefined where there is nothing to go to. */
export function unreached(
  { workloadNames, nodeNames }: Problem,
  { target }: ResolvedOptions,
  placement: Plan['placement'],
  missing: readonly Missing[] | undefined,
): Unreached[] | undefined {
  const left = target
    ? missingFrom(target, placement)
    : missing?.map(({ workload, from, to, count }) => ({
        workload: workloadNames[workload],
        from: nodeNames[from],
        to: nodeNames[to],
        replicas: count,
      }));
  return left?.map((move) => ({ ...move, message: '' }));
}
