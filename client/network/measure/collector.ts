import { randomUUID } from 'node:crypto';
import type { Sample } from '../metrics.ts';
import type { Task } from '../probe/protocol.ts';
import { choosePairs, forEachPair, type Pair } from './pairs.ts';
import { callProbe, ProbeUnavailable, type Target } from './probe-client.ts';

export interface CollectOptions {
  readonly token: string;
  readonly concurrency?: number | undefined;
  readonly maxPairs?: number | undefined;
  readonly seconds?: number | undefined;
  readonly round?: number;
  /** Once aborted, the remaining pairs stay unknown. */
  readonly signal?: AbortSignal;
  readonly progress?: (text: string) => void;
}

const MAX_PAIRS = { latency: 1_000, bandwidth: 100 };

/** Measures one round. A pair that fails yields a sample without a value. */
export async function collectSamples(
  kind: Sample['kind'],
  targets: readonly Target[],
  options: CollectOptions,
): Promise<Sample[]> {
  const {
    token,
    concurrency = 8,
    maxPairs = MAX_PAIRS[kind],
    seconds = 2,
    round,
    signal,
    progress,
  } = options;
  // A dead probe costs one timeout, not one for each pair.
  const unavailable = new Map<Target, Error>();
  const call = (target: Target, task: Task) =>
    callProbe(target, task, token).catch((error) => {
      if (error instanceof ProbeUnavailable) unavailable.set(target, error);
      throw error;
    });
  const measure = async ([from, to]: Pair<Target>) => {
    signal?.throwIfAborted();
    const outage = unavailable.get(from) ?? unavailable.get(to);
    if (outage) throw outage;
    const peer = { name: to.name, address: to.address };
    if (kind === 'latency') return call(from, { action: 'ping', peer });
    const test = randomUUID();
    await call(to, { action: 'receive', test });
    try {
      return await call(from, { action: 'send', peer, seconds });
    } finally {
      // The receiver also times out by itself.
      await call(to, { action: 'release', test }).catch(() => undefined);
    }
  };
  const pairs = choosePairs(targets, maxPairs, round);
  const samples = new Map<Pair<Target>, Sample>();
  await forEachPair(pairs, { concurrency, isExclusive: kind === 'bandwidth' }, async (pair) => {
    const result = await measure(pair).then(
      (value) => (value ? { value } : { error: 'the probe returned no value' }),
      (error: Error) => ({ error: error.message }),
    );
    samples.set(pair, { kind, from: pair[0].name, to: pair[1].name, ...result });
    progress?.(`Measuring ${kind}: ${samples.size} of ${pairs.length} pairs`);
  });
  return pairs.flatMap((pair) => samples.get(pair) ?? []);
}
