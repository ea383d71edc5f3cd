import type { ResolvedOptions } from '../../model/options.ts';
import type { Problem } from '../../model/problem.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { catalogProblem } from '../selection/catalog.ts';
import { withLimitRepair } from './limit-repair.ts';

/** The problem that a search solves for a request. Plans and explanations both build theirs here. */
export function requestProblem(snapshot: Snapshot, options: ResolvedOptions): Problem {
  return withLimitRepair(catalogProblem(snapshot, options), options);
}
