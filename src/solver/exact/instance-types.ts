import type { DomainRule } from '../../model/problem/side-rules.ts';
import type { Problem } from '../../model/problem.ts';
import type { LatencyRules } from './latency.ts';

/** A domain rule with the items that it is about. */
export interface Judged {
  readonly rule: DomainRule;
  /** Items whose copies are counted. */
  readonly counted: readonly number[];
  readonly isCounted: Uint8Array;
  /** 1 where an arrival of the item is judged, [item]. */
  readonly isSubject: Uint8Array;
}

/** Of some movers only so many may end in some nodes. */
export interface EndLimit {
  /** Ascending. */
  readonly movers: readonly number[];
  /** 1 where the node is one of them, [node]. */
  readonly nodes: Uint8Array;
  readonly most: number;
}

/** Of some movers only so many may end in one node. Every pattern keeps that by itself. */
export interface NodeLimits {
  /** Limits that count the mover, [mover]. */
  readonly of: readonly (readonly number[])[];
  /** [node][limit] */
  readonly most: readonly Int32Array[];
}

/** The objective as one integer: price · P + move · moves + slot · T. Levels of a lexicographic one never overlap. */
export interface Weights {
  readonly price: number;
  readonly move: number;
  readonly slot: number;
}

/**
 * A problem replica by replica. Items 0 … movers − 1 may move; the rest are pinned. Numbers are the problem's own
 * exact integers.
 */
export interface Instance {
  readonly problem: Problem;
  readonly items: number;
  readonly movers: number;
  readonly nodes: number;
  readonly resources: number;
  /** [item] */
  readonly group: Int32Array;
  readonly workload: Int32Array;
  readonly source: Int32Array;
  /** What it takes where it arrives, [item * resources + resource]. */
  readonly demand: Float64Array;
  /** What it gives back where it starts, [item * resources + resource]; the same array where that is always as much. */
  readonly release: Float64Array;
  /** 1 where it gives that back before new copies of its slot come, [item * resources + resource]. */
  readonly givesFirst: Uint8Array;
  /** Capacity less use at the start; negative where the start is overcommitted, [node * resources + resource]. */
  readonly free: Float64Array;
  /** Capacity less what pinned items use, [node * resources + resource]. */
  readonly base: Float64Array;
  /** Movers on each node at the start. */
  readonly own: readonly (readonly number[])[];
  /** 1 where a pinned item keeps the node in use, [node]. */
  readonly pinned: Uint8Array;
  /** 1 where the mover may be in the end, judged alone, [mover * nodes + node]. */
  readonly allowed: Uint8Array;
  readonly latency: LatencyRules;
  /** The rules about several replicas and nodes. */
  readonly rules: readonly Judged[];
  /** What follows from them for any final placement. */
  readonly limits: readonly EndLimit[];
  readonly nodeLimits: NodeLimits;
  readonly weights: Weights;
}
