/**
 * The local search under the member names of version 0.1. Only the modules that `npm run forward-modules` writes
 * import this file.
 */
import type { Problem } from '../../model/problem.ts';
import type { ScheduleRow } from '../schedule.ts';
import type { LatencyConstraints } from '../state/latency-constraints.ts';
import { ScheduleState } from '../state/schedule-state.ts';
import { BestFitIndex } from './best-fit-index.ts';
import { perturb, tryColocate } from './colocate.ts';
import { type ReleasedSearch, type Search, searchOf } from './context.ts';
import { tryEmptyNode } from './empty-node.ts';
import { type DualPoint, evaluateDual, type MenuChoice, type Multipliers, Relaxation } from './lagrangian.ts';
import { tryRelocate } from './relocate.ts';
import { repairGreedily, tryRepair } from './repair.ts';
import { improveMultipliers } from './subgradient.ts';

export class Board extends ScheduleState {
  get crossings(): LatencyConstraints {
    return this.latency;
  }

  get looks(): number {
    return this.evaluations;
  }

  set looks(count: number) {
    this.evaluations = count;
  }
}

export function boardOf(problem: Problem, rows: Iterable<ScheduleRow>, slots: number): Board {
  const board = new Board(problem, slots);
  for (const [group, target, slot, count] of rows) board.move(group, target, slot, count);
  board.settle();
  return board;
}

export class Holes extends BestFitIndex {
  get looks(): number {
    return this.evaluations;
  }

  set looks(count: number) {
    this.evaluations = count;
  }
}

export class MenuRelaxation extends Relaxation {
  get room(): Float64Array {
    return this.available;
  }
}

export function evaluateMenus(
  ...args: Parameters<typeof evaluateDual>
): Omit<DualPoint, 'choice'> & { choice: MenuChoice } {
  const { choice, ...point } = evaluateDual(...args);
  const { vectorOf: menuOf, cheapestVector: bestMenu, cost, loss } = choice;
  return { ...point, choice: { menuOf, bestMenu, cost, loss } };
}

export interface ImprovedMenus {
  readonly menus: Multipliers;
  readonly steps: number;
}

export function improveMenus(...args: Parameters<typeof improveMultipliers>): ImprovedMenus {
  const { multipliers: menus, steps } = improveMultipliers(...args);
  return { menus, steps };
}

function withReleasedSearch<Result>(step: (search: Search) => Result): (search: ReleasedSearch) => Result {
  return (search) => step(searchOf(search));
}

export const mend = withReleasedSearch(repairGreedily);
export const makeRoom = withReleasedSearch(tryRepair);
export const gather = withReleasedSearch(tryColocate);
export const shake = withReleasedSearch(perturb);
export const tryPreferred = withReleasedSearch(tryRelocate);
export const tryOnce = withReleasedSearch(tryEmptyNode);
