/** The risk of filling nodes by requests alone. */

import type { Snapshot } from '../../model/snapshot.ts';
import type { Report } from './format.ts';
import { type Reader, settingNames } from './setting-names.ts';

/** Above this share of requested CPU or memory, load beyond the requests has nowhere to go. */
const TIGHT_PERCENT = 90;

export function tightPacking(reader?: Reader): string {
  return `After this plan, pods request over ${TIGHT_PERCENT} % of node capacity. Add usage data, or use ${settingNames(reader, '--headroom')}.`;
}

export function isPackedBlindly(
  { workloads, facts }: Snapshot,
  { before, after }: Report['cluster'],
): boolean {
  const fields = ['cpuPercent', 'memoryPercent'] as const;
  return (
    fields.some((field) => after[field] > Math.max(TIGHT_PERCENT, before[field])) &&
    !facts?.readsUsage &&
    !workloads.some(
      ({ peak, replicas }) => peak ?? (Array.isArray(replicas) && replicas.some((one) => one.peak)),
    )
  );
}
