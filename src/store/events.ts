import { and, eq, gte, type InferSelectModel, isNull, type SQL, sql } from 'drizzle-orm';
import { jsonText } from './dialect.ts';
import { matching } from './rows.ts';
import { eventDeliveries, events, subscriptions } from './schema/events.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

export type StoredEvent = InferSelectModel<typeof events>;
export type EventType = StoredEvent['type'];
export const EVENT_TYPES = events.type.enumValues;

/** An event's payload: the names and IDs by which a subscriber can read more. */
export type EventData = Record<string, string>;

export interface NewEvent {
  id: string;
  createdAt: number;
  type: EventType;
  data: EventData;
}

/** Statements that store an event and schedule its deliveries, for the batch of the change itself. */
export function emit(store: TenantStore, event: NewEvent): [Statement, ...Statement[]] {
  return [insertEvent(store, event), deliver(store, eq(events.id, event.id), event.createdAt)];
}

/** Stores an event without scheduling deliveries. */
export function insertEvent({ db, tenant }: TenantStore, event: NewEvent): Statement {
  return db.insert(events).values({ ...event, tenant, data: JSON.stringify(event.data) });
}

/** Schedules one delivery for each subscription to the events' type. */
export function deliver(store: TenantStore, which: SQL, now: number): Statement {
  return store.db
    .insert(eventDeliveries)
    .select(wanted(store, and(which, isNull(subscriptions.disabledAt)), now))
    .onConflictDoNothing();
}

/** Redelivers all events since a time to one subscription. */
export async function replay(
  store: TenantStore,
  subscription: string,
  since: number,
  now: number,
): Promise<number> {
  const anew = { state: 'pending' as const, attempts: 0, dueAt: now };
  const which = and(eq(subscriptions.id, subscription), gte(events.createdAt, since));
  const sent = await store.db
    .insert(eventDeliveries)
    .select(wanted(store, which, now))
    .onConflictDoUpdate({
      target: [eventDeliveries.tenant, eventDeliveries.subscription, eventDeliveries.event],
      set: anew,
    })
    .returning({ event: eventDeliveries.event });
  return sent.length;
}

/** Joins events with the subscriptions to their types and deployments. */
function wanted({ db, tenant }: TenantStore, which: SQL | undefined, now: number) {
  const isCovered = sql`(${subscriptions.deployments} IS NULL
    OR ${jsonText(events.data, '.deployment')} IN (SELECT value FROM json_each(${subscriptions.deployments})))`;
  return db
    .select({
      tenant: events.tenant,
      subscription: sql`${subscriptions.id}`.as('subscription'),
      event: sql`${events.id}`.as('event'),
      createdAt: events.createdAt,
      state: sql`'pending'`.as('state'),
      attempts: sql`0`.as('attempts'),
      dueAt: sql`${now}`.as('due_at'),
      attemptedAt: sql`NULL`.as('attempted_at'),
      result: sql`NULL`.as('result'),
      detail: sql`NULL`.as('detail'),
    })
    .from(events)
    .innerJoin(subscriptions, eq(subscriptions.tenant, events.tenant))
    .where(
      matching(
        events,
        { tenant },
        sql`instr(${subscriptions.types}, ' ' || ${events.type} || ' ') > 0`,
        isCovered,
        which,
      ),
    );
}

/** Schedules a delivery regardless of the subscription's event types. */
export function deliverTo({ db, tenant }: TenantStore, subscription: string, event: NewEvent): Statement {
  const { id, createdAt } = event;
  const row = { tenant, subscription, event: id, createdAt, state: 'pending' as const, attempts: 0 };
  return db.insert(eventDeliveries).values({ ...row, dueAt: createdAt });
}
