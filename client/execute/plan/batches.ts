import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Move } from '../../../src/model/plan.ts';
import type { Collected } from '../../cluster/collect.ts';
import { ownersOf, podKey, podsByName } from '../observe/lookup.ts';
import { controllerOf } from '../observe/pods.ts';

/**
 * Splits a slot into batches, so that no workload has more extra pods at once than its `maxSurge`.
 * @param size the maximum number of moves in a batch
 */
export function batchesOf(
  moves: readonly Move[],
  collected: Collected,
  size = Number.POSITIVE_INFINITY,
): Move[][] {
  const batches: { moves: Move[]; surged: Map<string, number> }[] = [];
  for (const move of moves) {
    const pod = podsByName(collected).get(podKey(move)) ?? {};
    const owner = controllerOf(pod)?.uid ?? move.workload;
    const limit = move.mode === 'surge' ? maxSurgeOf(ownersOf(collected, pod).deployment) : size;
    let batch = batches.find((each) => each.moves.length < size && (each.surged.get(owner) ?? 0) < limit);
    if (batch === undefined) {
      batch = { moves: [], surged: new Map() };
      batches.push(batch);
    }
    batch.moves.push(move);
    batch.surged.set(owner, (batch.surged.get(owner) ?? 0) + 1);
  }
  return batches.map((batch) => batch.moves);
}

/** The Deployment's `maxSurge` in pods, at least 1. An Argo Rollout's setting is not read, so it gets 1. */
function maxSurgeOf(deployment: Deployment | undefined): number {
  const { replicas = 1, strategy } = deployment?.spec ?? {};
  const surge = strategy?.rollingUpdate?.maxSurge ?? '25%';
  return Math.max(
    1,
    typeof surge === 'number' ? surge : Math.ceil((Number.parseInt(surge, 10) * replicas) / 100),
  );
}
