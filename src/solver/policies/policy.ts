import type { Problem } from '../../model/problem.ts';
import { shareToMove } from './cluster.ts';
import type { Placement } from './placement.ts';

/**
 * A way to place replicas that has other aims than money. It says where they should be; how they get there is not its business
 * (`policy-strategy.ts`). To add one: copy `template.ts`, and register it in `strategies.ts` under its name
 * (`docs/guides/policies.md`).
 */
export interface Policy {
  readonly name: string;
  /** One sentence for GET /v1/strategies. */
  readonly summary: string;
  /** Called once for a problem. Pure: the same problem and placement always get the same answers. */
  on(problem: Problem): Aim;
}

/** The part of the cost that a round must save: less is not worth its moves, nor the time to look for more. Few moves can't save what all would. */
export function leastProgress(problem: Problem): number {
  return 0.005 * shareToMove(problem);
}

export interface Aim {
  /** What the policy wants as little of as can be, of a whole placement: 0 or more. */
  cost(placement: Placement): number;
  /**
   * One round of steps that lower the cost. Rounds go on until one takes no step, or makes too little progress and is not made:
   * that placement is the target, and who is there already stays.
   * @returns whether any step was taken
   */
  improve(placement: Placement): boolean;
}
