import { money } from '../decimal.ts';
import type { ResolvedOptions } from '../options.ts';
import { FULL_WEIGHT, matchesAnyTerm, unwelcoming } from '../scheduling/node-selection.ts';
import type { Placed } from './facts.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import { placedInTheEnd } from './outcome.ts';
import type { Replay } from './replay.ts';

/**
 * The cost of missed preferences before and after the plan, in 10⁻¹² of the currency. Undefined if they have no
 * price.
 */
export function preferenceCosts(
  indexed: IndexedSnapshot,
  { preferencePrice }: Pick<ResolvedOptions, 'preferencePrice'>,
  replay: Replay,
): { before: bigint; after: bigint } | undefined {
  if (preferencePrice === undefined) return undefined;
  const price = money(preferencePrice);
  const start = indexed.workloads.map(({ counts }) => counts);
  const end = placedInTheEnd(indexed, replay);
  return {
    before: price * BigInt(unkeptWeight(indexed, start)),
    after: price * BigInt(unkeptWeight(indexed, end)),
  };
}

/**
 * The total weight of missed preferences. Each replica counts once for each that it misses.
 * @param placed [workload]
 */
function unkeptWeight(indexed: IndexedSnapshot, placed: readonly Placed[]): number {
  return placed.reduce(
    (sum, counts, w) =>
      sum + counts.reduce((own, { node, count }) => own + count * nodeWeight(indexed, w, node), 0),
    indexed.unkeptOfPods(placed),
  );
}

/** Preferred node affinity (plugin NodeAffinity), and taints `PreferNoSchedule` (TaintToleration). */
export function nodeWeight({ nodes, workloads }: IndexedSnapshot, workload: number, node: number): number {
  const { preferredNodes, tolerations } = workloads[workload];
  const missed = preferredNodes.filter(({ preference }) => !matchesAnyTerm([preference], nodes[node]));
  return missed.reduce(
    (sum, { weight }) => sum + weight,
    FULL_WEIGHT * unwelcoming(nodes[node].taints, tolerations),
  );
}
