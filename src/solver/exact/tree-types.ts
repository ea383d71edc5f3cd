import type { Bins, Kind } from './bins.ts';
import type { Pool } from './column-generation.ts';
import type { Decision } from './domain.ts';
import type { Incumbent } from './incumbent.ts';
import type { Instance } from './instance-types.ts';

/** An open node of the branch-and-bound tree: the plans that satisfy its decisions. */
export interface Branch {
  /** How its relaxation models slots (`bins.ts`). */
  readonly kind: Kind;
  /** The slots of its plans: exactly this many for ONE_SLOT and TWO_SLOTS, and at least this many otherwise. */
  readonly slots: number;
  readonly decisions: readonly Decision[];
  /** A lower bound on the weighted value of its plans. */
  readonly bound: number;
  readonly id: number;
  /** The patterns that warm-start its relaxation, as indices into the pool of its kind. */
  readonly start: readonly number[];
}

/** The state of the branch-and-bound search. */
export interface Tree {
  readonly instance: Instance;
  /** The bins and the column pool of each kind, [kind]. */
  readonly kinds: readonly Bins[];
  readonly pools: readonly Pool[];
  open: Branch[];
  /** The lowest bound of the branches that were abandoned unresolved; Infinity if there are none. */
  given: number;
  /** The roots of kind EACH_NODE. They replace the branches that they contain. */
  apart: readonly Branch[];
  nextId: number;
  visited: number;
  best: Incumbent;
  /** Whether latency limits during the plan made some placement unreachable or longer. */
  latencyBinds: boolean;
}
