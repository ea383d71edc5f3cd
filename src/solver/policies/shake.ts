import { Rng } from '../rng.ts';
import type { Links } from './links.ts';
import type { Placement } from './placement.ts';
import { swap } from './swap.ts';
import { LEAST_GAIN, sweep } from './sweep.ts';

/** Tries of a round: fewer in large deployments, where each takes longer. */
const MOST_TRIES = 300;
const REPLICAS_TRIED = 300_000;
/** Replicas that are put elsewhere in a try, and nodes that are drawn for each. */
const MOST_MOVED = 4;
const MOST_DRAWN = 8;

/**
 * One round of tries: some replicas are put on drawn nodes, and greedy steps of theirs and of their neighbours follow. What does not
 * cost less then is undone. The draws are the same in every round, so a round in vain would be in vain again.
 * @returns whether any try was better
 */
export function shake(placement: Placement, links: Links, workloads: readonly number[]): boolean {
  const linked = workloads.filter((workload) => links.neighboursOf(workload).length > 0);
  if (linked.length === 0) return false;
  let isBetter = false;
  let cost = links.total(placement);
  const tries = Math.min(MOST_TRIES, Math.floor(REPLICAS_TRIED / placement.problem.movableReplicas));
  const draws = new Rng(1);
  for (let i = 0; i < tries; i++) {
    const mark = placement.mark();
    const moved = new Set<number>();
    for (let left = 1 + (i % MOST_MOVED); left > 0; left--) {
      const workload = linked[draws.below(linked.length)];
      if (putElsewhere(placement, workload, draws)) moved.add(workload);
    }
    const near = new Set(
      [...moved].flatMap((one) => [one, ...links.neighboursOf(one).map((other) => other.workload)]),
    );
    const choosing = linked.filter((workload) => near.has(workload));
    sweep(placement, links, choosing);
    if (swap(placement, links, choosing)) sweep(placement, links, choosing);
    const after = links.total(placement);
    if (after < cost * (1 - LEAST_GAIN)) {
      cost = after;
      isBetter = true;
    } else placement.rollBack(mark);
  }
  return isBetter;
}

function putElsewhere(placement: Placement, workload: number, draws: Rng): boolean {
  const nodes = placement.nodesOf(workload);
  const from = nodes[draws.below(nodes.length)];
  for (let i = 0; i < MOST_DRAWN; i++)
    if (placement.move(workload, from, draws.below(placement.problem.nodes))) return true;
  return false;
}
