import type { Snapshot } from '../snapshot.ts';

/** Whether a stated latency limit can keep workloads from some of the locations whose latencies are known. */
export function hasDistantLocations({ calls = [], paths = [], latency }: Snapshot): boolean {
  const longest = (latency?.pairs ?? []).reduce((most, { microseconds }) => Math.max(most, microseconds), 0);
  return (
    calls.some(({ maxLatencyMicroseconds: limit }) => limit !== undefined && limit < longest) ||
    paths.some(({ workloads, maxLatencyMicroseconds: limit }) => limit < longest * (workloads.length - 1))
  );
}
