import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError } from '../../cluster/api-error.ts';
import { Away, type Lease } from '../journal/lease.ts';

/** The retry delay grows from one second to this. */
const LONGEST_S = 5;
/** Work that lasted this long resets the retry count. */
const CALM_MS = 60_000;
const MOST_TRIES = 60;

/**
 * Runs `work` to completion through API server outages and temporary errors. After each, it renews the lease and
 * restarts the work, as `resume` would after a crash.
 * @param work told whether this is a retry
 * @throws LeaseLost, and all errors that are not temporary
 */
export async function throughOutages(
  lease: Lease,
  say: (line: string) => void,
  work: (isAgain: boolean) => Promise<void>,
): Promise<void> {
  for (let tries = 0; ; tries++) {
    const begun = performance.now();
    try {
      return await work(tries > 0);
    } catch (error) {
      // A write conflict is temporary too.
      const isPassing =
        error instanceof Away || (error instanceof ApiError && (error.isPassing || error.status === 409));
      if (!isPassing || tries >= MOST_TRIES) throw error;
      if (performance.now() - begun > CALM_MS) tries = 0;
      say(`Retrying: ${error.message}`);
      await sleep(1000 * Math.min(2 ** tries, LONGEST_S));
      await lease.regain();
      say('Resuming');
    }
  }
}
