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

function unkeptWeight(indexed: IndexedSnapshot, placed: readonly Placed[]): number {
  return missedWeights(indexed, placed).reduce(
    (sum, { pods, nodes, taints }) => sum + pods + nodes + taints,
    0,
  );
}

/** The weight of missed preferences, by kind. Each replica counts once for each that it misses. */
export interface MissedWeights {
  /** Soft spread constraints, and preferred pod affinity and anti-affinity. */
  pods: number;
  /** Preferred node affinity (plugin NodeAffinity). */
  nodes: number;
  /** Taints `PreferNoSchedule` (TaintToleration). */
  taints: number;
}

/** @param placed [workload], as is the result */
export function missedWeights(indexed: IndexedSnapshot, placed: readonly Placed[]): MissedWeights[] {
  const missed = placed.map((counts, workload) => {
    const total = (weight: typeof nodeWeight): number =>
      counts.reduce((sum, { node, count }) => sum + count * weight(indexed, workload, node), 0);
    return { pods: 0, nodes: total(affinityWeight), taints: total(taintWeight) };
  });
  indexed.unkeptOfPods(placed, (workload, weight) => {
    missed[workload].pods += weight;
  });
  return missed;
}

/** The weight of the preferences that one replica misses on a node, whatever other replicas do. */
export function nodeWeight(indexed: IndexedSnapshot, workload: number, node: number): number {
  return affinityWeight(indexed, workload, node) + taintWeight(indexed, workload, node);
}

function affinityWeight({ nodes, workloads }: IndexedSnapshot, workload: number, node: number): number {
  return workloads[workload].preferredNodes
    .filter(({ preference }) => !matchesAnyTerm([preference], nodes[node]))
    .reduce((sum, { weight }) => sum + weight, 0);
}

function taintWeight({ nodes, workloads }: IndexedSnapshot, workload: number, node: number): number {
  return FULL_WEIGHT * unwelcoming(nodes[node].taints, workloads[workload].tolerations);
}
