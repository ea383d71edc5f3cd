import { and, eq, inArray, isNotNull, lt, lte, min, sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/d1';
import { matching } from './rows.ts';
import { eventDeliveries, events, subscriptions } from './schema/events.ts';
import type { StoredSubscription } from './subscriptions.ts';

/** A subscription of any tenant, as the event sender addresses it. */
export interface Receiver {
  tenant: string;
  subscription: string;
}

export interface DueDelivery {
  event: string;
  attempts: number;
  /** Null if no earlier attempt has come to an end. */
  result: string | null;
}

/** The subscriptions that have a delivery due. */
export function dueReceivers(db: D1Database, now: number, limit: number): Promise<Receiver[]> {
  const { tenant, subscription, dueAt } = eventDeliveries;
  return drizzle(db)
    .selectDistinct({ tenant, subscription })
    .from(eventDeliveries)
    .where(lte(dueAt, now))
    .limit(limit);
}

const isOf = ({ tenant, subscription }: Receiver) => matching(eventDeliveries, { tenant, subscription });

/** Leases due deliveries, the earliest first. An attempt without a result by `again` is retried. */
export function takeDeliveries(
  db: D1Database,
  receiver: Receiver,
  { now, again, limit }: { now: number; again: number; limit: number },
): Promise<DueDelivery[]> {
  const store = drizzle(db);
  const due = store
    .select({ event: eventDeliveries.event })
    .from(eventDeliveries)
    .where(and(isOf(receiver), lte(eventDeliveries.dueAt, now)))
    .orderBy(eventDeliveries.dueAt, eventDeliveries.createdAt)
    .limit(limit);
  return store
    .update(eventDeliveries)
    .set({ attempts: sql`${eventDeliveries.attempts} + 1`, attemptedAt: now, dueAt: again })
    .where(and(isOf(receiver), inArray(eventDeliveries.event, due)))
    .returning({
      event: eventDeliveries.event,
      attempts: eventDeliveries.attempts,
      result: eventDeliveries.result,
    });
}

/** Reads the events to deliver, and the secrets to sign them with. */
export async function readDelivery(db: D1Database, { tenant, subscription }: Receiver, ids: string[]) {
  const [[target], told] = await drizzle(db).batch([
    drizzle(db)
      .select()
      .from(subscriptions)
      .where(matching(subscriptions, { tenant, id: subscription })),
    drizzle(db)
      .select()
      .from(events)
      .where(matching(events, { tenant }, inArray(events.id, ids))),
  ]);
  return { target: target as StoredSubscription | undefined, told };
}

export interface Outcome {
  event: string;
  state: 'pending' | 'delivered' | 'failed';
  result: string;
  detail: string | null;
  dueAt: number | null;
}

/** Stores the result of a delivery attempt. */
export async function saveOutcome(
  db: D1Database,
  receiver: Receiver,
  { event, ...outcome }: Outcome,
): Promise<void> {
  await drizzle(db)
    .update(eventDeliveries)
    .set(outcome)
    .where(and(isOf(receiver), eq(eventDeliveries.event, event)));
}

/** Holds back all of a receiver's deliveries, because it has asked for a pause. The refused attempt does not count. */
export async function pause(
  db: D1Database,
  receiver: Receiver,
  { event, ...outcome }: Outcome & { dueAt: number },
): Promise<void> {
  const store = drizzle(db);
  const { dueAt } = outcome;
  await store.batch([
    store
      .update(eventDeliveries)
      .set({ ...outcome, attempts: sql`${eventDeliveries.attempts} - 1` })
      .where(and(isOf(receiver), eq(eventDeliveries.event, event))),
    store
      .update(eventDeliveries)
      .set({ dueAt })
      .where(and(isOf(receiver), lt(eventDeliveries.dueAt, dueAt))),
  ]);
}

/** Deletes a delivery that its receiver need not get. */
export async function dropDelivery(db: D1Database, receiver: Receiver, event: string): Promise<void> {
  await drizzle(db)
    .delete(eventDeliveries)
    .where(and(isOf(receiver), eq(eventDeliveries.event, event)));
}

/** Disables a subscription whose receiver is gone. Pending deliveries are not sent. */
export async function disable(db: D1Database, receiver: Receiver, now: number): Promise<void> {
  const store = drizzle(db);
  const { tenant, subscription } = receiver;
  await store.batch([
    store
      .update(subscriptions)
      .set({ disabledAt: now })
      .where(matching(subscriptions, { tenant, id: subscription })),
    store
      .update(eventDeliveries)
      .set({ state: 'failed', dueAt: null })
      .where(and(isOf(receiver), isNotNull(eventDeliveries.dueAt))),
  ]);
}

/** When the next delivery is due; null when none is left. */
export async function nextDelivery(db: D1Database, receiver: Receiver): Promise<number | null> {
  const [first] = await drizzle(db)
    .select({ at: min(eventDeliveries.dueAt) })
    .from(eventDeliveries)
    .where(and(isOf(receiver), isNotNull(eventDeliveries.dueAt)));
  return first?.at ?? null;
}
