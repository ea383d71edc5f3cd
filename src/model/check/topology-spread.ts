import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { CarriedMove } from './facts.ts';
import type { Spread } from './pod-facts.ts';
import { movedWorkloads, Tallies, type Tally } from './tally.ts';

/** Rule topology-spread: checks DoNotSchedule constraints for each arrival, and for the placement after each slot. */
export function topologySpread(context: CheckContext): Violation[] {
  return [...spreadOnArrival(context), ...spreadAfterSlots(context)];
}

/**
 * A replica arrives only on a node with the topology keys of all its constraints. In any order of the slot, its
 * domain must then exceed no other by more than maxSkew (Kubernetes: plugin PodTopologySpread). Arrivals on a node
 * that an inclusion policy leaves out break that policy's own rule instead. Excess in replicas, or 1 for a missing
 * key, per workload, node and slot.
 */
export function spreadOnArrival({ indexed, replay }: CheckContext): Violation[] {
  const { nodes, workloads, pods } = indexed;
  const tallies = new Tallies(indexed);
  const found = tallies.judge(
    replay,
    (workload) => pods.spread[workload].length > 0,
    (workload) => {
      for (const { counted, map } of pods.spread[workload]) tallies.of(counted, map);
    },
    (move, slot) => {
      const { workload, to, move: stated } = move;
      const subject = `${workloads[workload].key} ${nodes[to].name}`;
      const worst = { excess: 0, key: '' };
      for (const spread of pods.spread[workload]) {
        const key = spread.constraint.topologyKey;
        const isMissing = pods.domains.ofKey(key).of[to] < 0;
        const excess = isMissing ? 1 : excessOf(spread, tallies, move);
        if (excess > worst.excess) Object.assign(worst, { excess, key });
      }
      return worst.excess > 0 ? [{ slot, subject, replica: stated.replica, ...worst }] : [];
    },
  );
  // The excess of one workload on one node can differ by the replicas' origin, so the largest is reported.
  found.sort((a, b) => b.excess - a.excess);
  return found.map(({ slot, subject, replica, excess, key }): Violation => {
    const message = `moving ${replica} may exceed the maxSkew of the topology spread constraint for ${key} by ${excess}`;
    return { rule: 'topology-spread', slot, subject, excess: String(excess), message };
  });
}

function excessOf(
  { constraint: { maxSkew, minDomains = 1 }, map, counted }: Spread,
  tallies: Tallies,
  { workload, from, to, move }: CarriedMove,
): number {
  const domain = map.of[to];
  if (domain < 0) return 0;
  const tally = tallies.of(counted, map);
  const source = map.of[from];
  // The lowest count among the other domains. The original still counts in its own.
  let least = tally.leastBut(domain, source) ?? Number.POSITIVE_INFINITY;
  if (source >= 0 && source !== domain) {
    const isThere = counted.has(workload) && move.mode !== 'recreate';
    least = Math.min(least, tally.fewest(source) + Number(isThere));
  }
  if (map.domains < minDomains) least = 0;
  return tally.most(domain) - least - maxSkew;
}

/**
 * After a slot that changes the counts, the skew is at most maxSkew, or the initial skew if that is more. This
 * applies only to constraints that count their own workload; the others restrict only arrivals. Excess in
 * replicas, per workload, topology key and slot.
 */
function spreadAfterSlots({ indexed, replay }: CheckContext): Violation[] {
  const { workloads, pods } = indexed;
  const moved = movedWorkloads(replay);
  const tallies = new Tallies(indexed);
  const checks = new Map<Tally, ((slot: number) => Violation[])[]>();
  for (const [w, { key, counts }] of workloads.entries()) {
    for (const { constraint, map, counted } of counts.length > 0 ? pods.spread[w] : []) {
      if (!counted.has(w) || counted.isDisjointFrom(moved)) continue;
      const { maxSkew, minDomains = 1, topologyKey } = constraint;
      const tally = tallies.of(counted, map);
      const isLow = map.domains < minDomains;
      const most = Math.max(maxSkew, tally.skewAfter(isLow));
      const check = (slot: number): Violation[] => {
        const excess = tally.skewAfter(isLow) - most;
        if (excess <= 0) return [];
        const message = `after the slot, ${key} exceeds its allowed skew over ${topologyKey} by ${excess}`;
        const subject = `${key} ${topologyKey}`;
        return [{ rule: 'topology-spread', slot, subject, excess: String(excess), message }];
      };
      checks.set(tally, [...(checks.get(tally) ?? []), check]);
    }
  }
  const found = tallies.walk(replay, (entered, _, slot) =>
    [...entered]
      .filter(({ changes }) => changes)
      .flatMap((tally) => (checks.get(tally) ?? []).flatMap((check) => check(slot))),
  );
  return found.sort((a, b) => Number(b.excess) - Number(a.excess));
}
