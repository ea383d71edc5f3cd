import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError } from '../../cluster/api-error.ts';
import { Away, type Lease } from '../journal/lease.ts';

/** Pauses between tries grow from one second to this. */
const LONGEST_S = 5;
/** So long without trouble, and the next one is a new one. */
const CALM_MS = 60_000;
const MOST_TRIES = 60;

/**
 * Does work to its end although the API server is away for some minutes, is restarted, or refuses what it would take later. Work is begun
 * anew, as `resume` would after a crash, once the lease is surely ours.
 * @param work told whether it was begun before
 * @throws LeaseLost, and what is no trouble of the API server's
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
      // A conflict of two writes passes, too.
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
