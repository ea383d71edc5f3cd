/** The limits and the result of solving a program, and the results that need no solver. */
import { firstFault, type Mip } from './mip.ts';

/** Limits on work. Reaching one is a normal outcome, `limit`, with the best point and bound so far. */
export interface MipLimits {
  /** Branch-and-bound nodes. With 0, HiGHS still presolves and accepts the starting point. */
  nodes: number;
  /**
   * HiGHS's `mipInterrupt` callbacks, the only way to stop inside the root node; the spacing ranges from well below
   * a millisecond to about a second. An LP gets 1000 simplex iterations for each.
   */
  callbacks: number;
  /** The size of the WASM memory in bytes, checked in every callback. An instance that exceeds it is dropped. */
  heapBytes: number;
  /** The size beyond which the memory never grows, also between callbacks. It must be at least `heapBytes`. */
  maxHeapBytes?: number;
  /** Entries of A; a larger program is refused as `too-large` before anything is built. */
  nonZeros: number;
  /** A call that takes this long has `failed`. Nothing else ends a call in which HiGHS makes no more callbacks. */
  stuckAfterMs?: number;
  /** Asked in every callback, with the counts so far. */
  isSpent?(counts: Pick<MipResult, 'iterations' | 'callbacks'>): boolean;
}

export interface MipResult {
  /**
   * - `optimal`: `values` is proven best (gap 0, both absolute and relative)
   * - `infeasible`: proven that no point satisfies the program and its cutoff
   * - `limit`: a limit was hit; `values` is the best known point, or null
   * - `too-large`: refused unseen; `values` is null
   * - `failed`: unbounded, malformed, stuck, or the WASM instance crashed (it has been dropped); `message` says which
   */
  status: 'optimal' | 'infeasible' | 'limit' | 'too-large' | 'failed';
  /** `columns` entries, integer columns rounded to exact integers. */
  values: Float64Array | null;
  /** cost·values, added up in column order. */
  objective: number | null;
  /** A lower bound on the objective. −Infinity if HiGHS has none; +Infinity or the cutoff if infeasible. */
  bound: number;
  /** Branch-and-bound nodes, 0 for an LP. */
  nodes: number;
  /** Simplex iterations, those of all nodes together. */
  iterations: number;
  /** `mipInterrupt` callbacks seen, 0 for an LP. */
  callbacks: number;
  /** Size of the WASM memory after the run, or the refused size, in bytes. Depends on the instance's earlier calls. */
  heapBytes: number;
  message?: string;
}

export type MipOutcome = Pick<MipResult, 'status' | 'values' | 'objective' | 'bound'> & { message?: string };

export function failed(message: string): MipOutcome & { message: string } {
  return { status: 'failed', values: null, objective: null, bound: -Infinity, message };
}

export function unsolved(status: 'too-large' | 'failed' | 'limit', message: string): MipResult {
  return { ...failed(message), status, nodes: 0, iterations: 0, callbacks: 0, heapBytes: 0 };
}

/** HiGHS refuses to solve a program without columns. */
export function solveEmpty(mip: Mip): MipResult {
  const values = new Float64Array(0);
  const isFeasible = firstFault(mip, values) === null && (mip.objectiveCutoff ?? 0) >= 0;
  const work = { nodes: 0, iterations: 0, callbacks: 0, heapBytes: 0 };
  if (isFeasible) return { status: 'optimal', values, objective: 0, bound: 0, ...work };
  return { status: 'infeasible', values: null, objective: null, bound: Infinity, ...work };
}
