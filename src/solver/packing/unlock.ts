import type { Task } from '../pipeline/task.ts';
import type { Annealing } from './anneal.ts';
import { fixEvictions } from './order.ts';
import type { Packing } from './packing.ts';

const MOST_ROUNDS = 30;
/** Rounds without any eviction after which the cluster is taken to be locked. */
const MOST_IDLE_ROUNDS = 3;

/**
 * Frees stranded capacity slot by slot. Where every node has run out of some resource, the evictions of a good placement
 * all wait for each other. So each round anneals with only the evictions that fit now, and fixes them. That frees
 * capacity for larger replicas in the next round, until there is enough for any order to work.
 *
 * @param share of the replicas on closed nodes, for which usable capacity counts as enough
 * @param exchanges of the annealing in each round
 */
export function* unlock(
  packing: Packing,
  annealing: Annealing,
  share: number,
  exchanges: number,
): Task<void> {
  const { evictions, replicas, open, startSlot, problem } = packing;
  const wanted = share * replicas.home.filter((node) => !open.has(node)).length;
  const isLocked = (): boolean => evictions.usableCapacity() < wanted;
  // The plan that the packing started from may have unlocked the cluster already.
  const last = startSlot.reduce((a, b) => Math.max(a, b), 0);
  for (let slot = 1; slot <= last && isLocked(); slot++)
    yield* fixEvictions(packing, (replica) => startSlot[replica] > 0 && startSlot[replica] <= slot);
  evictions.mode = 'direct';
  const rounds = Math.min(MOST_ROUNDS, problem.maxSlots - 1);
  for (let round = 0, idle = 0; round < rounds && idle < MOST_IDLE_ROUNDS && isLocked(); round++) {
    yield* annealing.anneal(exchanges);
    const fixed = yield* fixEvictions(packing, () => true);
    idle = fixed > 0 ? 0 : idle + 1;
  }
  evictions.mode = 'chained';
}
