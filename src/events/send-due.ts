import {
  disable,
  nextDelivery,
  type Outcome,
  type Receiver,
  readDelivery,
  saveOutcome,
  takeDeliveries,
} from '../store/due-events.ts';
import type { StoredEvent } from '../store/events.ts';
import type { StoredSubscription } from '../store/subscriptions.ts';
import { planLinks } from './links.ts';
import { receiverFault } from './receiver.ts';
import { signedHeaders } from './sign.ts';

/** The dependencies of sending events. */
export interface Sender {
  db: D1Database;
  fetch(url: string, init: RequestInit): Promise<Response>;
  /** Milliseconds since 1970. */
  now(): number;
  allowsLoopback: boolean;
  eventHosts?: readonly string[];
  /** Milliseconds that a receiver has to answer. */
  patience?: number;
}

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;

/** Until the next attempt, after each that failed: the schedule of Standard Webhooks. After the last there is none. */
export const PAUSES = [
  5 * SECOND,
  5 * MINUTE,
  30 * MINUTE,
  2 * HOUR,
  5 * HOUR,
  10 * HOUR,
  14 * HOUR,
  20 * HOUR,
  24 * HOUR,
];

const PATIENCE = 20 * SECOND;
/** Workers have six connections at a time. */
const AT_ONCE = 5;

/**
 * Sends a subscription some of what is due now: as much as can be sent at once, because a receiver that hangs takes its time.
 * @returns when there is something to send again, which may be now; null: never
 */
export async function sendDue(sender: Sender, receiver: Receiver): Promise<number | null> {
  const { db, now, patience = PATIENCE } = sender;
  // A sender that is killed records nothing, so the event is sent again. Receivers deduplicate by its ID.
  const times = { now: now(), again: now() + 2 * patience, limit: AT_ONCE };
  const due = await takeDeliveries(db, receiver, times);
  if (due.length === 0) return nextDelivery(db, receiver);
  const attempts = new Map(due.map((each) => [each.event, each.attempts]));
  const { target, told } = await readDelivery(db, receiver, [...attempts.keys()]);
  if (!target) return null;
  const isGone = await Promise.all(
    told.map((event) => attempt(sender, receiver, target, event, attempts.get(event.id) ?? 1)),
  );
  if (!isGone.includes(true)) return nextDelivery(db, receiver);
  await disable(db, receiver, now());
  return null;
}

/** @returns whether the receiver wants to hear no more */
async function attempt(
  sender: Sender,
  receiver: Receiver,
  target: StoredSubscription,
  event: StoredEvent,
  attempts: number,
): Promise<boolean> {
  const result = await send(sender, target, event);
  const pause = PAUSES[attempts - 1];
  const outcome: Omit<Outcome, 'event' | 'result'> = /^2\d\d$/.test(result)
    ? { state: 'delivered', dueAt: null }
    : pause === undefined
      ? { state: 'failed', dueAt: null }
      : { state: 'pending', dueAt: sender.now() + pause };
  await saveOutcome(sender.db, receiver, { event: event.id, result, ...outcome });
  return result === '410';
}

/** @returns the status of the answer, or why there was none */
async function send(
  { fetch, now, allowsLoopback, eventHosts, patience = PATIENCE }: Sender,
  target: StoredSubscription,
  { id, type, createdAt, data }: StoredEvent,
): Promise<string> {
  // It was looked at when it was set; but perhaps elsewhere, or by rules that were others then.
  if (receiverFault(target.url, { allowsLoopback, eventHosts }) !== null) return 'refused';
  const timestamp = new Date(createdAt).toISOString();
  const about = JSON.parse(data);
  const links = type === 'plan.ready' ? planLinks(about.deployment, about.plan) : {};
  const body = JSON.stringify({ type, timestamp, data: { ...about, ...links } });
  try {
    const response = await fetch(target.url, {
      method: 'POST',
      headers: {
        'Content-Type': 'application/json',
        'User-Agent': 'Restow',
        ...signedHeaders(target, { id, body, now: now() }),
      },
      body,
      // A redirect's target has not been validated, so it counts as a failure.
      redirect: 'manual',
      signal: AbortSignal.timeout(patience),
    });
    await response.body?.cancel();
    return String(response.status);
  } catch (error) {
    return error instanceof Error && error.name === 'TimeoutError' ? 'timeout' : 'unreachable';
  }
}
