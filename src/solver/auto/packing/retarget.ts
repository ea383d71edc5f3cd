import type { Task } from '../../core/task.ts';
import { orderEvictions } from './order.ts';
import type { Packing } from './packing.ts';

/** Each round frees the room for the next. */
const MOST_ROUNDS = 12;

/**
 * Resolves evictions that wait for each other, without changing any replica's location. A group that latency limits tie
 * together needs room on all of its targets at once, so one full node holds it up although its location has room. Such
 * a replica gets another node there, and the evictions that then find a slot are fixed. Nodes may end up overloaded.
 * @returns the number of replicas that got another node
 */
export function* retargetEvictions(packing: Packing): Task<number> {
  let retargeted = 0;
  for (let round = 0; round < MOST_ROUNDS; round++) {
    const { prefix, scheduled } = yield* orderEvictions(packing, () => true);
    if (round > 0 && scheduled.length === 0) break;
    const room = packing.evictions.freeAfter(prefix);
    let changed = 0;
    for (const batch of waitingBatches(packing, new Set(scheduled))) {
      changed += retargetBatch(packing, batch, room);
      yield batch.length + packing.takeWork();
    }
    retargeted += changed;
    // Fixed evictions would only hinder the caller's other repairs.
    if (retargeted === 0) break;
    packing.evictions.fix(prefix, scheduled);
    packing.commit();
    if (changed === 0) break;
  }
  return retargeted;
}

/** The evictions that have no slot, each with the tied replicas that change location too. */
function waitingBatches(
  { replicas, node, hosted, evictions, witness }: Packing,
  scheduled: ReadonlySet<number>,
): number[][] {
  const isWaiting = (replica: number): boolean =>
    node[replica] !== replicas.home[replica] && !evictions.fixed[replica] && !scheduled.has(replica);
  const seen = new Set<number>();
  const batches: number[][] = [];
  for (const replica of node.keys()) {
    if (seen.has(replica) || !isWaiting(replica) || hosted[replicas.home[replica]] === 0) continue;
    const tied = witness.slot[replica] > 0 ? replicas.tiedTo(replica) : [];
    const batch = [
      ...new Set([replica, ...tied.filter((other) => isWaiting(other) && witness.slot[other] > 0)]),
    ];
    for (const member of batch) seen.add(member);
    batches.push(batch.sort((a, b) => replicas.size[b] - replicas.size[a]));
  }
  return batches;
}

/**
 * Finds room for a whole batch, or else changes nothing.
 * @param room free capacity, from which the batch's is taken
 * @returns the number of replicas that got another node
 */
function retargetBatch(packing: Packing, batch: readonly number[], room: Float64Array): number {
  const { replicas, node, problem, targets } = packing;
  const { resources } = problem;
  const requestOf = (replica: number, k: number): number => replicas.amounts[replicas.moved[replica] + k];
  const take = (replica: number, count: number): void => {
    for (let k = 0; k < resources; k++) room[node[replica] * resources + k] -= count * requestOf(replica, k);
  };
  const fits = (replica: number, target: number): boolean =>
    replicas.weight.every((_, k) => requestOf(replica, k) <= Math.max(0, room[target * resources + k]));
  const mark = packing.mark();
  let changed = 0;
  for (const [placed, replica] of batch.entries()) {
    if (!fits(replica, node[replica])) {
      const near = targets.near(replicas.group[replica], node[replica]);
      packing.evaluations += 2 * near.length;
      const isMoved = near
        .filter((target) => target !== replicas.home[replica] && fits(replica, target))
        .sort((a, b) => packing.roomOn(b) - packing.roomOn(a))
        .some((target) => packing.tryMove(replica, target));
      if (!isMoved) {
        for (const earlier of batch.slice(0, placed)) take(earlier, -1);
        packing.rollBack(mark);
        return 0;
      }
      changed += 1;
    }
    take(replica, 1);
  }
  return changed;
}
