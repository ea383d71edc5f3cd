/** Applies a plan's rules to the cluster as it is now. Checks, reviews, runs and their repairs all see a cluster through this. */

import { type ResolvedExclusion, resolveExclusion, withWholeOwners } from '../model/options/taking-part.ts';
import type { Options } from '../model/options.ts';
import type { PlanRules } from '../model/plan/rules.ts';
import type { PlanClaim } from '../model/plan.ts';
import { type Call, type Node, refKey, type Snapshot } from '../model/snapshot.ts';
import { withPathsOf } from '../model/upgrade/paths.ts';
import { withUnknownCallers } from '../network/unknown-callers.ts';
import { mergedLatency, type Network, withNetwork } from '../network/with-network.ts';
import { withWorkloadFacts } from './workload-facts.ts';

/** What a plan carries beside its options, as a run's journal stores it. */
export interface Carried {
  readonly network?: Network | undefined;
  /** Absent if the plan came without them. */
  readonly rules?: Omit<PlanRules, 'network'> | undefined;
}

export function carriedBy(plan: Pick<PlanClaim, 'traffic' | 'rules' | 'facts'>): Carried {
  const { network, ...rules } = plan.rules ?? {};
  return { network: { ...plan.traffic, ...network }, ...(!plan.facts?.lacksRules && { rules }) };
}

/** The snapshot with the plan's limits, and with the plan's facts wherever it has no newer ones. */
export function underRules(snapshot: Snapshot, { network = {}, rules: given }: Carried): Snapshot {
  const rules = given ?? {};
  const pairOf = ({ from, to }: Call): string => `${refKey(from)} ${refKey(to)}`;
  const calls = new Map<string, Call>();
  for (const call of [...(network.calls ?? []), ...(snapshot.calls ?? [])])
    calls.set(pairOf(call), { ...calls.get(pairOf(call)), ...call });
  const known = {
    ...snapshot,
    nodes: withPrices(snapshot, rules),
    workloads: withWorkloadFacts(snapshot.workloads, rules.workloads ?? []),
  };
  // A plan with calls and without prices was made for free traffic, so its checks and repairs estimate none.
  const isFree = network.calls && !snapshot.calls && !snapshot.trafficPrices;
  const limited = withNetwork(withUnknownCallers(known, rules.partlyCalled ?? []), {
    ...(isFree && { trafficPrices: [] }),
    ...network,
    ...mergedLatency(network, snapshot),
    ...(network.calls && { calls: [...calls.values()] }),
    ...(snapshot.paths && { paths: undefined }),
    ...(snapshot.bandwidth && { bandwidth: undefined }),
  });
  return given ? withPathsOf(limited, { ...given, network }) : limited;
}

/** An estimate may stand where the plan had a price file, so it yields to the plan's price. */
export function withPrices({ nodes, assumptions }: Snapshot, { prices = [] }: PlanRules = {}): Node[] {
  const planned = new Map(prices.map(({ node, pricePerHour }) => [node, pricePerHour]));
  return nodes.map((node) =>
    planned.has(node.name) && (node.pricePerHour === undefined || assumptions?.estimatedPrices)
      ? { ...node, pricePerHour: planned.get(node.name) }
      : node,
  );
}

/**
 * What the plan leaves alone, including the nodes and workloads that have appeared since.
 * @param opened the nodes that its run has added, which always take part
 */
export function exclusionNow(
  snapshot: Snapshot,
  echoed: Options['exclude'],
  { rules }: Carried,
  opened: readonly string[] = [],
): ResolvedExclusion {
  const { include, exclude } = rules?.options ?? {};
  return resolveExclusion(snapshot, {
    ...withWholeOwners(snapshot, { include: { ...include, nodes: include?.nodes?.concat(opened) } }),
    exclude: { ...echoed, ...exclude },
  });
}
