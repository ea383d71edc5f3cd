import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Journal } from '../journal/journal.ts';
import { Lease, RunIsBusy } from '../journal/lease.ts';

/**
 * Deletes the Lease of a client that crashed without a run, and with it the parts of a journal that it never created.
 * @param isForced even if the Lease has not expired
 */
export async function deleteStaleLease(kube: Kube, isForced: boolean): Promise<void> {
  try {
    if (!(await Lease.asOwner(kube))) return;
    const lease = await Lease.take(kube, isForced);
    await lease.release(!(await Journal.read(kube).catch(() => true)));
  } catch (error) {
    if (!(error instanceof RunIsBusy)) throwUnless(403)(error);
  }
}
