import { setTimeout as sleep } from 'node:timers/promises';
import type { VolumeAttachment } from 'kubernetes-types/storage/v1';
import { listPath } from '../../cluster/resources.ts';
import type { BatchContext } from '../context.ts';
import { Stuck } from '../errors.ts';

/** Clouds take up to a few minutes to detach a volume. */
const TIMEOUT_MS = 300_000;
const INTERVAL_MS = 3_000;

/**
 * Waits until the emptied nodes have no volume attached. Deleting a node earlier blocks its volumes for minutes.
 * @throws Stuck
 */
export async function awaitDetachment(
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

/** The name in an earlier release, kept for compatibility. */
export { awaitDetachment as detached };
