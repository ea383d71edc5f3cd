/** Variable neighbourhood descent in short visits, between which a round can pause. */
import type { Problem } from '../../model/problem.ts';
import { hottestFirst, shareToMove } from './cluster.ts';
import type { Links } from './links.ts';
import type { Placement } from './placement.ts';
import { type Aim, resumableAim } from './policy.ts';
import { sweep } from './sweep.ts';

export interface Neighbourhood {
  search(placement: Placement, links: Links, workloads: readonly number[]): unknown;
  /** Divides the workloads among visits. Default: one visit for all. */
  batches?(workloads: readonly number[], problem: Problem): (readonly number[])[];
}

/** The work units after which a round pauses, and after which one visit is cut off. */
const PART_WORK = 300_000;
export const VISIT_WORK = 1_000_000;
/** Pairs of a replica and a node in one batch of relocations. */
const BATCH_PLACEMENTS = 100_000;

const RELOCATION: Neighbourhood = {
  search: sweep,
  batches(workloads, problem) {
    // Scarce moves go to the highest gains among all workloads.
    if (shareToMove(problem) < 1) return [workloads];
    let placements = 0;
    const batches = Map.groupBy(workloads, (workload) => {
      placements += problem.replicas[workload] * problem.nodes;
      return Math.floor(placements / BATCH_PLACEMENTS);
    });
    return [...batches.values()];
  },
};

/** A round relocates single replicas. It tries each further neighbourhood only while it has saved too little. */
export function descent(problem: Problem, links: Links, further: readonly Neighbourhood[] = []): Aim {
  const workloads = hottestFirst(problem);
  const visits = [RELOCATION, ...further].flatMap(({ search, batches }) =>
    (batches?.(workloads, problem) ?? [workloads]).map((batch, i) => ({ search, batch, isFirst: i === 0 })),
  );
  return resumableAim(problem, {
    cost: (placement) => links.total(placement),
    resume: (placement, from, goal) => {
      const pause = placement.work + PART_WORK;
      for (let next = from; next < visits.length; next++) {
        const { search, batch, isFirst } = visits[next];
        if (isFirst && next > 0 && links.total(placement) <= goal) break;
        if (placement.work >= pause) return next;
        placement.within(VISIT_WORK, () => search(placement, links, batch));
      }
      return undefined;
    },
  });
}
