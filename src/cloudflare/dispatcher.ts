import { DurableObject } from 'cloudflare:workers';
import { nextDue, takeDue } from '../store/due-jobs.ts';
import { databaseFault } from '../store/fault.ts';
import { RESEND } from '../store/job-steps.ts';

/** The queue's limit on messages per batch. */
const MAX_BATCH = 100;
/** The polling interval in milliseconds, unless it is woken. */
const POLL_MS = 1_000;

/**
 * Queues job steps that no worker holds: new ones, and those whose message or worker was lost. It is a singleton
 * without state of its own, and its alarm survives restarts.
 */
export class Dispatcher extends DurableObject<Env> {
  /** Call when a job is created, or seems overdue. */
  async wake(): Promise<void> {
    await this.#lookAt(Date.now());
  }

  override async alarm(): Promise<void> {
    try {
      const due = await takeDue(this.env.DB, Date.now(), MAX_BATCH);
      if (due.length > 0) await this.env.JOBS.sendBatch(due.map((body) => ({ body })));
      const next = due.length === MAX_BATCH ? Date.now() : await nextDue(this.env.DB);
      if (next !== null)
        await this.#lookAt(Math.max(next, Date.now() + (due.length === MAX_BATCH ? 0 : POLL_MS)));
    } catch (error) {
      console.error(
        JSON.stringify({ level: 'error', fault: `dispatcher: ${databaseFault(error) ?? 'queue'}` }),
      );
      await this.#lookAt(Date.now() + RESEND);
    }
  }

  /** Sets the alarm, unless an earlier one is set. */
  async #lookAt(time: number): Promise<void> {
    const planned = await this.ctx.storage.getAlarm();
    if (planned === null || planned > time) await this.ctx.storage.setAlarm(time);
  }
}
