import { canonicalSnapshot } from '../model/canonical.ts';
import { type ResolvedOptions, resolveOptions } from '../model/options.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { toProblem } from '../model/to-problem.ts';
import { EMPTY_SCHEDULE } from '../solver/core/schedule.ts';
import { strategyFor } from '../solver/strategies.ts';

/** What a network policy minimizes, for the snapshot's own placement. */
export function policyCost(given: Snapshot, strategy: ResolvedOptions['strategy']): number {
  const snapshot = canonicalSnapshot(given);
  const problem = toProblem(snapshot, resolveOptions(snapshot, { strategy }));
  // Equal placements must compare equal, whatever the order of the sum.
  return Number((strategyFor(strategy).ownCost?.(problem, EMPTY_SCHEDULE) ?? 0).toPrecision(12));
}
