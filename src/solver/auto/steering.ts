/** How a packing is steered towards the rules about the final placement. `objective.ts` decides whether it keeps them. */

import { done, type Task } from '../core/task.ts';
import { hasReserve } from '../reserve/scenarios.ts';
import type { Annealing } from './packing/anneal.ts';
import { Holdback } from './packing/holdback.ts';
import type { Packing } from './packing/packing.ts';

export interface Steering {
  /** Whether `secure` can fail, so that a packing which passed it must not be changed again. */
  readonly isStrict: boolean;
  /** Before the annealing. @param isWarm whether the packing keeps the rules already */
  estimate(isWarm: boolean): Task<void>;
  /** Adjusts the packing and its nodes. @returns whether it then keeps the rules, at a value below the cutoff */
  secure(annealing: Annealing, cutoff: number): Task<boolean>;
  /** Like `secure`, but opens no node and commits nothing. On failure the caller rolls the packing back. */
  repair(annealing: Annealing): Task<boolean>;
}

export function steeringFor(packing: Packing): Steering {
  if (hasReserve(packing.problem)) return new Holdback(packing.problem, packing);
  return {
    isStrict: false,
    estimate: () => done(undefined),
    secure: () => done(true),
    repair: () => done(true),
  };
}
