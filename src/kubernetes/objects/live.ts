import type { Pod } from 'kubernetes-types/core/v1';

/** Neither terminating nor finished. Controllers count only these pods. */
export function isLive({ metadata, status }: Pod): boolean {
  return !metadata?.deletionTimestamp && status?.phase !== 'Succeeded' && status?.phase !== 'Failed';
}
