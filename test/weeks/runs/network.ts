import { ZONES } from '../ordinary/placement.ts';

export const CALLS = [
  ['web', 'api'],
  ['api', 'cart'],
  ['cart', 'pay'],
];

/** The zones are 20 ms apart. @param limited the indices of the calls that must stay within a zone */
export function networkOf(calls: readonly string[][], limited: readonly number[]): object {
  return {
    latency: {
      pairs: ZONES.map((from, i) => ({ from, to: ZONES[(i + 1) % ZONES.length], microseconds: 20_000 })),
    },
    calls: calls.map(([from, to], i) => ({
      from: `shop/${from}`,
      to: `shop/${to}`,
      stress: '1M',
      ...(limited.includes(i) && { maxLatencyMicroseconds: 2000 }),
    })),
  };
}
