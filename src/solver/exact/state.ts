/** The checkpoint of the strategy `exact`, stored as JSON. Fields without a comment are those of `Tree`. */

import { addPattern, type Pool } from './column-generation.ts';
import type { Pattern } from './master-problem.ts';
import type { Branch, Tree } from './tree-types.ts';

export interface Saved {
  /** Whether the first plan has been computed. */
  started: boolean;
  /** Whether the tree is searched at all (`supports`). */
  searches: boolean;
  /** The incumbent, in the flat form of `Schedule`. */
  schedule: number[];
  /** The column pool of each kind, in order. A pattern is [bin, item count, early count, …items, …early, …leaving]. */
  patterns: number[][][];
  open: Branch[];
  /** `Tree.given`, with −1 for Infinity. */
  given: number;
  apart: readonly Branch[];
  nextId: number;
  visited: number;
  latencyBinds: boolean;
  /** Counted steps so far. */
  steps: number;
  /** A lower bound on the weighted value, from the caller or from the search for the first plan. */
  floor: number;
  /** Set during the second search, which breaks ties by moves and slots when α is 0. */
  settled?: Settled;
}

export interface Settled {
  /** The final bound of the first search. */
  bound: number;
  /** Counted steps at which to stop. */
  until: number;
}

export function encode(saved: Saved): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(saved));
}

/** Does not validate, because the bytes always come from `encode`. */
export function decode(state: Uint8Array): Saved {
  return JSON.parse(new TextDecoder().decode(state)) as Saved;
}

export function restorePattern(pool: Pool, [bin, items, early, ...rest]: readonly number[]): void {
  addPattern(pool, bin, {
    items: rest.slice(0, items),
    early: rest.slice(items, items + early),
    leaving: rest.slice(items + early),
  });
}

export function toSaved(
  tree: Tree,
  { steps, floor, settled }: { steps: number; floor: number; settled: Settled | undefined },
): Saved {
  return {
    steps,
    floor,
    ...(settled && { settled }),
    started: true,
    searches: true,
    schedule: Array.from(tree.best.schedule),
    patterns: tree.pools.map(({ patterns }) =>
      patterns.map(({ bin, items, early, leaving }: Pattern) => [
        bin,
        items.length,
        early.length,
        ...items,
        ...early,
        ...leaving,
      ]),
    ),
    open: tree.open,
    given: Number.isFinite(tree.given) ? tree.given : -1,
    apart: tree.apart,
    nextId: tree.nextId,
    visited: tree.visited,
    latencyBinds: tree.latencyBinds,
  };
}
