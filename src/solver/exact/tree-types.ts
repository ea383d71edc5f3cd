import type { Bins, Kind } from './bins.ts';
import type { Decision } from './domain.ts';
import type { Incumbent } from './incumbent.ts';
import type { Instance } from './instance-types.ts';
import type { Pool } from './relax.ts';

/** A part of the plans that is still to be looked at. */
export interface Branch {
  readonly kind: Kind;
  /** Fewest slots of its plans; exactly as many unless the kind is ANY_SLOTS. */
  readonly slots: number;
  readonly decisions: readonly Decision[];
  /** No plan in it has a lower weighted value. */
  readonly bound: number;
  readonly id: number;
  /** Patterns to start its relaxation from, as places in the pool of its kind. */
  readonly start: readonly number[];
}

export interface Tree {
  readonly instance: Instance;
  readonly kinds: readonly Bins[];
  readonly pools: readonly Pool[];
  open: Branch[];
  /** Lowest bound of the branches that were given up without an answer; Infinity when there is none. */
  given: number;
  /** Roots whose plans are looked at node by node: so are those of all branches inside them. */
  apart: readonly Branch[];
  nextId: number;
  visited: number;
  best: Incumbent;
  /** Whether a placement was refused or took longer because latency holds before the end, too. */
  latencyBinds: boolean;
}
