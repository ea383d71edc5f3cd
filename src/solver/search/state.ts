/** The checkpoint of the strategy `search` (`index.ts`), and its binary encoding. */
import type { Schedule } from '../../model/problem.ts';
import type { Multipliers } from './lagrangian.ts';

/** The stages of a run, in order. The last one repeats until the run is done. */
export const STAGE = { heuristic: 0, relax: 1, construct: 2, improve: 3 } as const;

export interface Checkpoint {
  /** The stage that runs next, a value of `STAGE`. */
  phase: number;
  done: boolean;
  /** The state of the random generator. */
  rng: number;
  /** Failed attempts since the working plan last improved. */
  idle: number;
  /** Restarts in a row that found nothing better. */
  shakes: number;
  /** A lower bound on price + α · moves, in money units. Under the lexicographic objective α is 0. */
  bound: number;
  multipliers: Multipliers;
  /** The working plan. */
  rows: Schedule;
  /** The incumbent: a plan from the heuristic, the caller or an earlier restart. Empty if there is none. */
  rival: Schedule;
}

const HEADER_DOUBLES = 10;

/** The layout is a header of doubles, the multipliers' rates as doubles, then both plans as 32-bit integers. */
export function encodeCheckpoint({
  phase,
  done,
  rng,
  idle,
  shakes,
  bound,
  multipliers,
  rows,
  rival,
}: Checkpoint): Uint8Array {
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
  const bytes = new Uint8Array(8 * (HEADER_DOUBLES + rate.length) + 4 * (rows.length + rival.length));
  const put = (list: Float64Array | Int32Array, at: number) =>
    bytes.set(new Uint8Array(list.buffer, list.byteOffset, list.byteLength), at);
  put(head, 0);
  put(rate, 8 * HEADER_DOUBLES);
  put(rows, 8 * (HEADER_DOUBLES + rate.length));
  put(rival, 8 * (HEADER_DOUBLES + rate.length) + 4 * rows.length);
  return bytes;
}

export function decodeCheckpoint(bytes: Uint8Array): Checkpoint {
  // Typed arrays need aligned bytes, and stored bytes may not be aligned, so they are copied.
  const { buffer } = bytes.slice();
  const [phase, done, rng, idle, shakes, bound, count, rates, perMove, rowWords] = new Float64Array(
    buffer,
    0,
    HEADER_DOUBLES,
  );
  const rate = new Float64Array(buffer, 8 * HEADER_DOUBLES, rates);
  const words = new Int32Array(buffer, 8 * (HEADER_DOUBLES + rates));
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

/** @deprecated `Checkpoint` with the field names of version 0.1. */
export interface State extends Omit<Checkpoint, 'rng' | 'multipliers'> {
  draws: number;
  menus: Multipliers;
}

/** @deprecated The released form of `encodeCheckpoint`. */
export function encodeState({ draws, menus, ...rest }: State): Uint8Array {
  return encodeCheckpoint({ ...rest, rng: draws, multipliers: menus });
}

/** @deprecated The released form of `decodeCheckpoint`. */
export function decodeState(bytes: Uint8Array): State {
  const { rng, multipliers, ...rest } = decodeCheckpoint(bytes);
  return { ...rest, draws: rng, menus: multipliers };
}
