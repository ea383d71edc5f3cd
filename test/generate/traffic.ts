import type { Call, Snapshot } from '../../src/model/snapshot.ts';
import { workloadKey } from '../../src/model/snapshot.ts';
import { random } from './random.ts';

/** Prices of a byte at which traffic costs less than, about as much as, or more than a node (1–9). */
export const COMMUNICATION_PRICES = ['50', '300', '1000', '5000'];

/**
 * The same deployment with traffic. Drawn by these rules (probabilities in percent):
 * - each call that is there has stress (85); 1–4 more calls between workloads that have none, without a limit. Stress is 1–9 kB/s,
 *   a few bytes (10), or 0 (5).
 * - latencies are one way (40) or round trips; each pair of locations loses its latency (8).
 */
export function withTraffic(snapshot: Snapshot, seed: number): Snapshot {
  const draw = random(seed + 12_000_017);
  const stress = () => (draw.chance(0.1) ? '2500m' : draw.chance(0.05) ? 0 : draw.int(1, 9) * 1000);
  const given = (snapshot.calls ?? []).map((call): Call => {
    const { stress: _, ...rest } = call;
    return draw.chance(0.85) ? { ...rest, stress: stress() } : rest;
  });
  const keys = snapshot.workloads.map(workloadKey).sort();
  const full = (ref: string) => (ref.includes('/') ? ref : `default/${ref}`);
  const known = new Set(given.map(({ from, to }) => `${full(from)} ${full(to)}`));
  const others = keys.flatMap((from) =>
    keys.filter((to) => to !== from && !known.has(`${from} ${to}`)).map((to) => ({ from, to })),
  );
  const more = draw
    .shuffled(others)
    .slice(0, draw.int(1, 4))
    .map((call): Call => ({ ...call, stress: stress() }));
  const { latency } = snapshot;
  return {
    ...snapshot,
    calls: [...given, ...more],
    ...(latency && {
      latency: {
        ...latency,
        ...(draw.chance(0.4) && { measure: 'one-way' as const }),
        pairs: latency.pairs.filter(() => !draw.chance(0.08)),
      },
    }),
  };
}
