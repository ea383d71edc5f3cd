import { DurableObject } from 'cloudflare:workers';
import { sendDue } from '../events/send-due.ts';
import { readSettings } from '../platform/settings.ts';
import type { Receiver } from '../store/due-events.ts';
import { databaseFault } from '../store/fault.ts';

/** Milliseconds until the next try when the database fails. */
const FAULT_DELAY_MS = 10_000;

/**
 * Sends the events of one subscription, so that a slow receiver delays no other. Pending deliveries are in the
 * database, and the alarm survives restarts. Cloudflare stores the class name, so it cannot change.
 */
export class Courier extends DurableObject<Env> {
  /** Call when a delivery is due. */
  async wake(receiver: Receiver): Promise<void> {
    await this.ctx.storage.put('receiver', receiver);
    await this.ctx.storage.setAlarm(Date.now());
  }

  override async alarm(): Promise<void> {
    const receiver = await this.ctx.storage.get<Receiver>('receiver');
    if (!receiver) return;
    try {
      const { keys, eventHosts, publicUrl } = readSettings(this.env);
      const sender = {
        db: this.env.DB,
        fetch: (url: string, init: RequestInit) => fetch(url, init),
        now: () => Date.now(),
        allowsLoopback: keys === 'off',
        eventHosts,
        publicUrl,
      };
      const next = await sendDue(sender, receiver);
      // A concurrent `wake` may have set an alarm already.
      if (next !== null && (await this.ctx.storage.getAlarm()) === null)
        await this.ctx.storage.setAlarm(Math.max(next, Date.now()));
    } catch (error) {
      const fault = `courier: ${databaseFault(error) ?? 'unknown'}`;
      console.error(JSON.stringify({ level: 'error', fault }));
      await this.ctx.storage.setAlarm(Date.now() + FAULT_DELAY_MS);
    }
  }
}
