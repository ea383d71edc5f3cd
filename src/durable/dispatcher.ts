import { DurableObject } from 'cloudflare:workers';
import { nextDue, takeDue } from '../store/due-jobs.ts';
import { databaseFault } from '../store/fault.ts';
import { RESEND } from '../store/job-steps.ts';

/** Messages that the queue takes at once. */
const MOST = 100;
/** Milliseconds between two looks, when nothing new has come. */
const PAUSE = 1_000;

/**
 * Queues job steps that no worker holds: new ones, and those whose message or worker was lost. It is a singleton
 * without state of its own, and its alarm survives restarts.
 */
export class Dispatcher extends DurableObject<Env> {
  /** To be called when a job is made, and whenever one seems to have been forgotten. */
  async wake(): Promise<void> {
    await this.#lookAt(Date.now());
  }

  override async alarm(): Promise<void> {
    try {
      const due = await takeDue(this.env.DB, Date.now(), MOST);
      if (due.length > 0) await this.env.JOBS.sendBatch(due.map((body) => ({ body })));
      const next = due.length === MOST ? Date.now() : await nextDue(this.env.DB);
      if (next !== null) await this.#lookAt(Math.max(next, Date.now() + (due.length === MOST ? 0 : PAUSE)));
    } catch (error) {
      console.error(
        JSON.stringify({ level: 'error', fault: `dispatcher: ${databaseFault(error) ?? 'queue'}` }),
      );
      await this.#lookAt(Date.now() + RESEND);
    }
  }

  /** Sooner, when that was planned. */
  async #lookAt(time: number): Promise<void> {
    const planned = await this.ctx.storage.getAlarm();
    if (planned === null || planned > time) await this.ctx.storage.setAlarm(time);
  }
}
