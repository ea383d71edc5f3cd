/** The orders in which a simulation takes the pods of a scenario. */
import { Rng } from '../core/rng.ts';
import { FEW_TO_SORT } from './node-ranking.ts';
import { isRestricted, type Pod, widestReach } from './scenarios.ts';

/**
 * kube-scheduler takes pods in any order and prefers empty nodes, so these orders are unfavourable:
 *
 * - `cautious`: the smallest pods first, each on the emptiest node. It leaves the least room for large pods.
 * - `crowding`: restricted pods late. The others prefer a zone with few replicas of their workload, as they do under the
 *   default topology spread. That is usually the lost node's zone, whose room the restricted pods need.
 * - A number: the same choice of nodes, in a random order with this seed in which restricted pods tend to be late.
 *   With a negative seed, every order is equally likely.
 *
 * The others take the largest pods first. Where a scenario lacks room today, `today` begins with its binding of today.
 */
export type Order = 'cautious' | 'crowding' | number | 'spread' | 'tight' | 'today';

/** A negative `Order` shuffles pods uniformly. These start at −2, because −1 would zero the seed's part of the hash. */
export function uniformOrder(seed: number): Order {
  return -2 - seed;
}

/** In the order `crowding`, one unrestricted pod in this many waits for the restricted ones. */
const LATE_EVERY = 4;
/** More pods than any scenario has. A pod's rank and position share one sort key. */
const POSITIONS = 2 ** 20;

/** Sorts pods in buffers that it reuses, because a search runs millions of scenarios. */
export class PodQueue {
  /** Entries beyond the pods of the last `fill` are left from earlier ones. */
  readonly pods: Pod[] = [];
  #keys = new Int32Array(0);

  fill(pods: readonly Pod[], order: Order): void {
    const { length } = pods;
    const queue = this.pods;
    if (!followsScheduler(order)) {
      for (let i = 0; i < length; i++) queue[i] = pods[order === 'cautious' ? i : length - 1 - i];
      return;
    }
    if (this.#keys.length < length) this.#keys = new Int32Array(2 * length);
    const keys = this.#keys;
    if (typeof order === 'number') shuffledKeys(pods, order, keys);
    else crowdingKeys(pods, keys);
    sortKeys(keys, length);
    for (let i = 0; i < length; i++) {
      const position = keys[i] & (POSITIONS - 1);
      const isReversed = order === 'crowding' && keys[i] - position !== POSITIONS;
      queue[i] = pods[isReversed ? length - 1 - position : position];
    }
  }
}

/** A pod's rank does not depend on the other workloads, so that one swap changes a run only a little. */
function shuffledKeys(pods: readonly Pod[], seed: number, keys: Int32Array): void {
  const widest = widestReach(pods);
  const random = new Rng(1);
  for (let i = 0; i < pods.length; i++) {
    const { workload } = pods[i];
    if (i === 0 || workload !== pods[i - 1].workload) {
      const mixed = Math.imul(seed + 1, 0x9e3779b1) ^ Math.imul(workload + 1, 0x85ebca6b);
      random.state = Math.imul(mixed ^ (mixed >>> 15), 0xc2b2ae35) | 1;
    }
    const delay = seed >= 0 && isRestricted(pods[i], widest) ? 500 : 0;
    keys[i] = (random.below(1000) + delay) * POSITIONS + i;
  }
}

/** Restricted pods have the rank 1. The positions of the others count from the end, so that the largest go first. */
function crowdingKeys(pods: readonly Pod[], keys: Int32Array): void {
  const widest = widestReach(pods);
  for (let i = pods.length - 1, others = 0; i >= 0; i--)
    if (isRestricted(pods[i], widest)) keys[i] = POSITIONS + i;
    else keys[i] = (++others % LATE_EVERY === 0 ? 2 * POSITIONS : 0) + pods.length - 1 - i;
}

function sortKeys(keys: Int32Array, length: number): void {
  if (length > FEW_TO_SORT) keys.subarray(0, length).sort();
  else
    for (let i = 1; i < length; i++) {
      const key = keys[i];
      let at = i;
      for (; at > 0 && keys[at - 1] > key; at--) keys[at] = keys[at - 1];
      keys[at] = key;
    }
}

export function followsScheduler(order: Order): boolean {
  return order === 'crowding' || typeof order === 'number';
}
