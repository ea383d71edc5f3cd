/**
 * The room that kube-scheduler leaves unused when the pods of a lost place arrive. It fills all nodes to the same share,
 * so each ends with a gap that is too small for the larger pods. This reads only requests and node sizes.
 */
import { memoized } from '../../model/values/memoized.ts';
import { sum } from '../core/sum.ts';

/** The number of pods with each request of one resource. */
export type PodSizes = ReadonlyMap<number, number>;

/** The gap on a node with this capacity. */
export type Gap = (capacity: number) => number;

/** The share of the lost pods that may find no gap. The worst place then stays near 2 % in a large cluster. */
const STRANDED = 0.015;
/** Nodes whose gaps are below this share of their capacity count as one size, because they differ little. */
const SMALL_GAP = 1 / 64;
/** Large pods count as at least this share of all requests, because smaller ones follow them onto the larger nodes. */
const LEAST_LARGE_SHARE = 0.6;
/** Up to this many pods may be taken for too large. Of more, some find a gap as long as the fleet stays. */
const FEW = { pods: 3, share: 0.03 };
/** These find a gap to a millionth of the largest request. */
const BISECTIONS = 20;

/**
 * One linear estimate for each size of node. A fleet's total gap is the largest of them.
 *
 * Where all nodes have one size, that size's estimate is the largest. Smaller nodes fill to nearly the same share as larger
 * ones, but the score counts the arriving pod, which weighs more on them. So their gap is between the same share and
 * the same amount. Larger nodes still take large pods once the smaller ones cannot, until those pods have filled them too.
 * @param places how many places share the pods, of which one is lost
 */
export function gapEstimates(sizes: PodSizes, capacities: Iterable<number>, places: number): Gap[] {
  const levelOn = memoized((capacity: number) => largestGap(sizes, capacity / places));
  const total = totalOf(sizes, (size) => size);
  // The other gaps are smaller than the largest by half of the pod that took each. Whole units hold the rest.
  const belowLargest = (totalOf(sizes, (size) => size * size) / total + unitOf(sizes)) / 2;
  const shareOn = (capacity: number): number => Math.max(0, levelOn(capacity) - belowLargest) / capacity;
  const classOf = memoized((capacity: number) =>
    Math.round(Math.log2(Math.max(SMALL_GAP, shareOn(capacity)))),
  );
  const known = [...new Set(capacities)].filter((each) => each > 0 && Number.isFinite(each));
  if (total === 0 || known.length === 0) return [() => 0];
  const classes = Map.groupBy(
    known.sort((a, b) => a - b),
    classOf,
  );
  return Array.from(classes.values(), ([reference]) =>
    memoized((capacity: number) => {
      if (!(capacity > 0 && Number.isFinite(capacity))) return 0;
      const own = shareOn(capacity);
      const usual = shareOn(reference);
      if (classOf(capacity) === classOf(reference)) return own * capacity;
      if (own > usual) return Math.min(own, usual * Math.sqrt(reference / capacity)) * capacity;
      const threshold = (levelOn(reference) + (levelOn(capacity) * reference) / capacity) / 2;
      const largeShare = totalOf(sizes, (size) => (size >= threshold ? size : 0)) / total;
      return (usual - (usual - own) / Math.max(LEAST_LARGE_SHARE, largeShare)) * capacity;
    }),
  );
}

/**
 * Without the large pods that even today's fleet has no gap for, because no node that stays would help them. Within the
 * share that may be stranded they still count, or each plan would free that share for the next one.
 * @param unstranded without the pods that outages strand today
 * @param rooms what each of today's nodes has for these pods
 */
export function needingGaps(sizes: PodSizes, unstranded: PodSizes, rooms: readonly number[]): PodSizes {
  const countOf = (some: PodSizes): number => totalOf(some, () => 1);
  const fitting = fittingOnceSettled(unstranded, rooms);
  const areFew = countOf(unstranded) - countOf(fitting) <= Math.max(FEW.pods, FEW.share * countOf(sizes));
  const needing = areFew ? fitting : unstranded;
  return countOf(sizes) - countOf(needing) > STRANDED * countOf(sizes) ? needing : sizes;
}

/**
 * Without the pods that are too large for any node, once rollouts have spread the others and before any is lost.
 */
function fittingOnceSettled(sizes: PodSizes, rooms: readonly number[]): PodSizes {
  const largest = rooms.reduce((a, b) => Math.max(a, b), 0);
  const all = sum(rooms);
  const meanFill = totalOf(sizes, (size) => size) / all;
  const fits = (request: number): boolean => {
    // Where such pods are few, each fills a node of its own, and the smaller ones share the rest.
    const rest = all - largest * totalOf(sizes, (size) => Number(size >= request));
    const fill = rest > 0 ? totalOf(sizes, (size) => (size < request ? size : 0)) / rest : meanFill;
    return request <= largest * (1 - Math.min(fill, meanFill));
  };
  return new Map(sizes.entries().filter(([request]) => fits(request)));
}

/** The greatest common divisor of the requests. No pod can use the remainder of a node's room. */
export function unitOf(sizes: PodSizes): number {
  return sizes.keys().reduce(commonDivisor, 0) || 1;
}

function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b);
}

/**
 * The largest gap at which few enough pods are stranded. As that gap sinks to a level, a larger pod finds no place
 * for the last `size − level` of what arrives.
 * @param arriving what the lost pods add to the node
 */
function largestGap(sizes: PodSizes, arriving: number): number {
  const tolerated = STRANDED * totalOf(sizes, () => arriving);
  let low = 0;
  let level = sizes.keys().reduce((a, b) => Math.max(a, b), 0);
  for (let step = 0; step < BISECTIONS; step++) {
    const middle = (low + level) / 2;
    if (totalOf(sizes, (size) => Math.min(arriving, Math.max(0, size - middle))) > tolerated) low = middle;
    else level = middle;
  }
  return level;
}

function totalOf(sizes: PodSizes, amountOf: (size: number) => number): number {
  return sum(Array.from(sizes, ([size, count]) => count * amountOf(size)));
}
