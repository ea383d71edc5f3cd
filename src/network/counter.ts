import { parseQuantity } from '../model/quantity.ts';
import { milliseconds, type Sample } from './prometheus.ts';

/** A counter's increase between its first and last sample. Amounts are in billionths, and times in milliseconds. */
export interface Counted {
  readonly from: number;
  readonly to: number;
  readonly increase: bigint;
  /** The first value: what was counted before anybody looked. */
  readonly first: bigint;
  /** Shortest time between two samples; 0 when there is one sample. */
  readonly interval: number;
  /** The fastest that it grew between two samples, per millisecond; undefined where it never did. */
  readonly peak: number | undefined;
  readonly resets: number;
  /**
   * An upper bound on the increase lost at resets, assuming that the counter never grew faster than `peak`.
   * Undefined without a peak.
   */
  readonly hidden: bigint | undefined;
}

/** Larger values are no count of bytes or requests, and `parseQuantity` ends there. */
const MOST = 9e18;

/**
 * Adds up a counter that may start again at zero, as with its process: a value below the one before is counted from zero.
 * Exact, as only the first and the last value and those before resets are added: they are decimals, not doubles.
 * @returns undefined without a sample that is a count
 */
export function countUp(samples: readonly Sample[]): Counted | undefined {
  const resets: { time: number; after: number }[] = [];
  let [first, last, before] = ['', '', 0n];
  let [from, to, value] = [0, 0, 0];
  let interval = Number.POSITIVE_INFINITY;
  let peak: number | undefined;
  for (const sample of samples) {
    const next = Number(sample[1]);
    if (!(next >= 0 && next < MOST)) continue;
    const at = milliseconds(sample);
    if (first === '') [first, from] = [sample[1], at];
    else {
      const time = at - to;
      interval = Math.min(interval, time);
      if (next < value) {
        before += billionths(last);
        resets.push({ time, after: next });
      } else peak = Math.max(peak ?? 0, (next - value) / time);
    }
    [last, to, value] = [sample[1], at, next];
  }
  if (first === '') return undefined;
  return {
    from,
    to,
    increase: before + billionths(last) - billionths(first),
    first: billionths(first),
    interval: to > from ? interval : 0,
    peak: peak === undefined ? undefined : peak * 1e9,
    resets: resets.length,
    hidden: resets.length === 0 ? 0n : hiddenBy(resets, peak),
  };
}

function hiddenBy(resets: readonly { time: number; after: number }[], peak?: number): bigint | undefined {
  if (peak === undefined) return undefined;
  return resets.reduce((sum, { time, after }) => sum + upTo((peak * time - after) * 1e9), 0n);
}

/** A bound that was computed in doubles, as a whole number: never less, and never below zero. */
export function upTo(bound: number): bigint {
  return bound <= 0 ? 0n : BigInt(Math.ceil(bound * (1 + 1e-12)));
}

function billionths(value: string): bigint {
  const amount = parseQuantity(value);
  if (amount === null) throw new TypeError(`not a count: ${value}`);
  return amount;
}
