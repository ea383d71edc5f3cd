import { withStandIns } from '../network/externals.ts';
import { withoutPlaceholders } from '../options/placeholders.ts';
import type { ResolvedOptions } from '../options.ts';
import type { Warning } from '../plan.ts';
import { resourceUnits } from '../quantity.ts';
import { countReplicas } from '../snapshot/placement.ts';
import { type Call, refKey, type Snapshot, workloadKey } from '../snapshot.ts';

/** Strategies that optimize for traffic. */
export const BY_TRAFFIC: ReadonlySet<string> = new Set([
  'call-graph-aware',
  'latency-aware',
  'bandwidth-aware',
  'hybrid',
]);

/** Calls with replicas on both sides. */
function runningCalls(snapshot: Snapshot, countsPending = false): Call[] {
  const { calls = [], workloads } = withStandIns(snapshot);
  const running = new Set(
    workloads.filter((one) => countReplicas(one) > 0 || (countsPending && one.pending)).map(workloadKey),
  );
  return calls.filter(({ from, to }) => running.has(refKey(from)) && running.has(refKey(to)));
}

export function hasTraffic(snapshot: Snapshot, countsPending = false): boolean {
  return runningCalls(snapshot, countsPending).some(({ stress = 0 }) => resourceUnits('stress', stress) > 0n);
}

/** Warns of options that have no effect because no call has traffic. */
export function stressWarnings(
  given: Snapshot,
  { strategy, communicationPrice, ignorePriorityBelow, makeRoom }: ResolvedOptions,
): Warning[] {
  const snapshot = withoutPlaceholders(given, ignorePriorityBelow);
  const isLimited = () =>
    runningCalls(snapshot).some(({ maxLatencyMicroseconds }) => maxLatencyMicroseconds !== undefined);
  // This strategy also acts on calls that have a latency limit but no traffic.
  const isIdle = BY_TRAFFIC.has(strategy) && !(strategy === 'latency-aware' && isLimited());
  if ((!isIdle && communicationPrice === undefined) || hasTraffic(snapshot, makeRoom)) return [];
  const why = 'No call between running workloads has any stress, so';
  return [
    ...(communicationPrice === undefined
      ? []
      : [{ subject: 'communicationPrice', message: `${why} communicationPrice has no effect.` }]),
    ...(isIdle ? [{ subject: 'strategy', message: `${why} the strategy ${strategy} moves nothing.` }] : []),
  ].map((warning) => ({ code: 'no-stress', ...warning }));
}
