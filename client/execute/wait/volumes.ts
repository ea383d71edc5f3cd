import { setTimeout as sleep } from 'node:timers/promises';
import type { VolumeAttachment } from 'kubernetes-types/storage/v1';
import { listPath } from '../../cluster/resources.ts';
import type { BatchContext } from '../context.ts';
import { Stuck } from '../errors.ts';

/** A volume is detached seconds after its last pod has ended; clouds take up to some minutes. */
const TIMEOUT_MS = 300_000;
const INTERVAL_MS = 3_000;

/**
 * Waits until no volume is attached to emptied nodes: one that is deleted before keeps its volumes from other nodes for minutes. Asks only of nodes
 * that had some when the slot began.
 * @throws Stuck
 */
export async function detached(
  { kube, lease, attachments }: BatchContext,
  emptied: readonly string[],
): Promise<void> {
  let left = attachments.filter(({ spec }) => emptied.includes(spec.nodeName));
  const end = performance.now() + TIMEOUT_MS;
  while (left.length > 0) {
    lease.assert();
    const { items } = await kube.get<{ items: VolumeAttachment[] }>(listPath('VolumeAttachment'));
    left = items.filter(({ spec }) => emptied.includes(spec.nodeName));
    if (left.length === 0) return;
    if (performance.now() > end) {
      const [{ spec }] = left;
      throw new Stuck(`volume ${spec.source.persistentVolumeName} is still attached to ${spec.nodeName}`);
    }
    await sleep(INTERVAL_MS);
  }
}
