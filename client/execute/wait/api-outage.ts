import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError } from '../../cluster/api-error.ts';
import { Away, type Lease } from '../journal/lease.ts';

/** The retry delay grows from one second to this. */
const MAX_DELAY_S = 5;
/** Work that lasted this long resets the retry count. */
const RESET_AFTER_MS = 60_000;
const MAX_TRIES = 60;

/**
 * Runs `work` to completion despite API server outages and temporary errors. After each, it renews the lease
 * and restarts the work, as `resume` would after a crash.
 * @throws LeaseLost, and all errors that are not temporary
 */
export async function withOutageRetries(
  lease: Lease,
  say: (line: string) => void,
  work: (isRetry: boolean) => Promise<void>,
): Promise<void> {
  for (let tries = 0; ; tries++) {
    const startedAt = performance.now();
    try {
      return await work(tries > 0);
    } catch (error) {
      // `Away` means that the lease was not renewed in time. A write conflict (409) is temporary too.
      const isTemporary =
        error instanceof Away || (error instanceof ApiError && (error.isPassing || error.status === 409));
      if (!isTemporary || tries >= MAX_TRIES) throw error;
      if (performance.now() - startedAt > RESET_AFTER_MS) tries = 0;
      say(`Retrying: ${error.message}`);
      await sleep(1000 * Math.min(2 ** tries, MAX_DELAY_S));
      await lease.regain();
      say('Resuming');
    }
  }
}
