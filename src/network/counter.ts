import { parseQuantity } from '../model/quantity.ts';
import { milliseconds, type Sample } from './prometheus.ts';

/** A counter's increase between its first and last sample. Amounts are in billionths, and times in milliseconds. */
export interface Counted {
  readonly from: number;
  readonly to: number;
  readonly increase: bigint;
  /** The first sample's value. */
  readonly first: bigint;
  /** Shortest time between two samples; 0 when there is one sample. */
  readonly interval: number;
  /** The highest rate between two samples, per millisecond. Undefined if the counter never grew. */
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
 * The increase of a counter with resets: a value below the previous one counts from zero. The sum is exact,
 * because only the first value, the last and those before resets are added, as decimals.
 * @returns undefined without a valid sample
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

/** Rounds a floating-point bound up to a non-negative integer. */
export function upTo(bound: number): bigint {
  return bound <= 0 ? 0n : BigInt(Math.ceil(bound * (1 + 1e-12)));
}

function billionths(value: string): bigint {
  const amount = parseQuantity(value);
  if (amount === null) throw new TypeError(`not a count: ${value}`);
  return amount;
}
