import { Rng } from '../core/rng.ts';
import type { Links } from './links.ts';
import type { Placement } from './placement.ts';
import { swap } from './swap.ts';
import { LEAST_GAIN, sweep } from './sweep.ts';

/**
 * A round makes ATTEMPT_BUDGET / movable replicas attempts, at most MAX_ATTEMPTS, because each takes longer in a large
 * cluster.
 */
const MAX_ATTEMPTS = 300;
const ATTEMPT_BUDGET = 300_000;
/** A round ends after this many work units without a gain. */
const PATIENCE = 300_000;
/** Limits: replicas moved per attempt, and random nodes tried for each. */
const MAX_MOVED = 4;
const MAX_SAMPLES = 8;

/**
 * One round of iterated local search. An attempt moves a few replicas to random nodes and reoptimizes them and their
 * neighbours. It is undone unless the cost falls. The seed is fixed, so the result depends on the placement alone.
 * @returns whether any attempt lowered the cost
 */
export function perturb(placement: Placement, links: Links, workloads: readonly number[]): boolean {
  const linked = workloads.filter((workload) => links.neighboursOf(workload).length > 0);
  if (linked.length === 0) return false;
  let isBetter = false;
  let cost = links.total(placement);
  const attempts = Math.min(MAX_ATTEMPTS, Math.floor(ATTEMPT_BUDGET / placement.problem.movableReplicas));
  const rng = new Rng(1);
  let end = placement.work + PATIENCE;
  for (let i = 0; i < attempts && placement.work < end && !placement.isSpent; i++) {
    const mark = placement.mark();
    const moved = new Set<number>();
    for (let left = 1 + (i % MAX_MOVED); left > 0; left--) {
      const workload = linked[rng.below(linked.length)];
      if (moveAtRandom(placement, workload, rng)) moved.add(workload);
    }
    const near = new Set(
      [...moved].flatMap((one) => [one, ...links.neighboursOf(one).map((other) => other.workload)]),
    );
    const affected = linked.filter((workload) => near.has(workload));
    sweep(placement, links, affected);
    if (swap(placement, links, affected)) sweep(placement, links, affected);
    const after = links.total(placement);
    if (after < cost * (1 - LEAST_GAIN)) {
      cost = after;
      end = placement.work + PATIENCE;
      isBetter = true;
    } else placement.rollBack(mark);
  }
  return isBetter;
}

function moveAtRandom(placement: Placement, workload: number, rng: Rng): boolean {
  const nodes = placement.nodesOf(workload);
  const from = nodes[rng.below(nodes.length)];
  for (let i = 0; i < MAX_SAMPLES; i++)
    if (placement.move(workload, from, rng.below(placement.problem.nodes))) return true;
  return false;
}
