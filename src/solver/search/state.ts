import type { Schedule } from '../../model/problem.ts';
import type { Multipliers } from './lagrangian.ts';

/** The checkpoint between two iterations. */
export interface State {
  /** Completed steps: 0 none, 1 the paper's heuristic, 2 the relaxation, 3 the first plan. */
  phase: number;
  done: boolean;
  /** The state of the random generator. */
  rng: number;
  /** Tries since the last that made the plan better. */
  idle: number;
  /** Restarts in a row that found nothing better. */
  shakes: number;
  /** No plan has price + α · moves (lexicographic: a price) below this, in money units. */
  bound: number;
  multipliers: Multipliers;
  /** The current plan. */
  rows: Schedule;
  /** The best plan, from the heuristic or an earlier restart, while it beats the current one; otherwise empty. */
  rival: Schedule;
}

const HEADER = 10;

/** Doubles first: header, rates of the multipliers; then the rows of both plans. */
export function encodeState({
  phase,
  done,
  rng,
  idle,
  shakes,
  bound,
  multipliers,
  rows,
  rival,
}: State): Uint8Array {
  const { count, rate, perMove } = multipliers;
  const head = Float64Array.from([
    phase,
    done ? 1 : 0,
    rng,
    idle,
    shakes,
    bound,
    count,
    rate.length,
    perMove,
    rows.length,
  ]);
  const bytes = new Uint8Array(8 * (HEADER + rate.length) + 4 * (rows.length + rival.length));
  const put = (list: Float64Array | Int32Array, at: number) =>
    bytes.set(new Uint8Array(list.buffer, list.byteOffset, list.byteLength), at);
  put(head, 0);
  put(rate, 8 * HEADER);
  put(rows, 8 * (HEADER + rate.length));
  put(rival, 8 * (HEADER + rate.length) + 4 * rows.length);
  return bytes;
}

export function decodeState(state: Uint8Array): State {
  // A copy: stored bytes need not lie on a multiple of eight.
  const { buffer } = state.slice();
  const [phase, done, rng, idle, shakes, bound, count, rates, perMove, rowWords] = new Float64Array(
    buffer,
    0,
    HEADER,
  );
  const rate = new Float64Array(buffer, 8 * HEADER, rates);
  const words = new Int32Array(buffer, 8 * (HEADER + rates));
  return {
    phase,
    done: done === 1,
    rng,
    idle,
    shakes,
    bound,
    multipliers: { count, rate, perMove },
    rows: words.slice(0, rowWords),
    rival: words.slice(rowWords),
  };
}
