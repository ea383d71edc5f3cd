import type { Pod } from 'kubernetes-types/core/v1';
import { Counter, Gauge, Histogram } from '../../src/network/metrics.ts';

/** The counters of a run. Only the agent serves them. */

export const API_REQUESTS = new Counter(
  'restow_api_requests_total',
  'Number of API server requests, by HTTP status code. 429 means throttling, or an eviction blocked by a disruption budget.',
);
export const MOVE_SECONDS = new Histogram(
  'restow_move_duration_seconds',
  'Seconds from the creation of a replacement pod until it is Ready.',
  [1, 2, 5, 10, 20, 30, 60, 120, 300, 600],
);
export const SLOTS_TAKEN_BACK = new Counter(
  'restow_slots_taken_back_total',
  'Number of slots whose moves were undone.',
  [{}],
);
export const PLANS = new Counter(
  'restow_plans_total',
  'Number of plans that the agent finished, by result.',
  ['applied', 'failed', 'refused'].map((result) => ({ result })),
);
/** The time of the last snapshot that the service accepted. */
export const SNAPSHOT_SENT = new Gauge(
  'restow_last_snapshot_timestamp_seconds',
  'Unix time of the last snapshot upload, or 0 before the first. Only the agent replica that uploads snapshots reports it.',
);
export const COUNTED = [API_REQUESTS, MOVE_SECONDS, SLOTS_TAKEN_BACK, PLANS, SNAPSHOT_SENT];

/** @param copies the Ready replacements, whose timestamps give the durations */
export function countMoves(copies: Iterable<Pod>): void {
  for (const { metadata, status } of copies) {
    const ready = status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
    const seconds = (Date.parse(ready ?? '') - Date.parse(metadata?.creationTimestamp ?? '')) / 1000;
    if (seconds >= 0) MOVE_SECONDS.observe(seconds);
  }
}
