import { and, eq } from 'drizzle-orm';
import { formerOnce } from './former-secrets.ts';
import { from, newestFirst, type Page } from './page.ts';
import { subscriptionInReach } from './reach.ts';
import { eventDeliveries, events, subscriptions } from './schema/events.ts';
import type { Row, Statement, TenantStore } from './tenant-store.ts';

export type StoredSubscription = Row<typeof subscriptions, 'deployments'>;
export type NewSubscription = Pick<
  StoredSubscription,
  'id' | 'createdAt' | 'url' | 'types' | 'secret' | 'deployments'
>;

export const DELIVERY_STATES = eventDeliveries.state.enumValues;

export function listSubscriptions(store: TenantStore, page: Page): Promise<StoredSubscription[]> {
  return store.db
    .select()
    .from(subscriptions)
    .where(and(eq(subscriptions.tenant, store.tenant), subscriptionInReach(store), from(subscriptions, page)))
    .orderBy(...newestFirst(subscriptions))
    .limit(page.limit);
}

export async function subscriptionById(
  store: TenantStore,
  id: string,
): Promise<StoredSubscription | undefined> {
  const [found] = await store.db
    .select()
    .from(subscriptions)
    .where(and(eq(subscriptions.tenant, store.tenant), subscriptionInReach(store), eq(subscriptions.id, id)));
  return found;
}

export function addSubscription({ db, tenant }: TenantStore, subscription: NewSubscription): Statement {
  return db.insert(subscriptions).values({ tenant, ...subscription });
}

export function changeSubscription(
  { db, tenant }: TenantStore,
  id: string,
  changes: Partial<Omit<StoredSubscription, 'tenant' | 'id'>>,
): Statement {
  return db
    .update(subscriptions)
    .set(changes)
    .where(and(eq(subscriptions.tenant, tenant), eq(subscriptions.id, id)));
}

/** Sets a new secret. For a day, events are also signed with the previous one. */
export function rotateSubscription(store: TenantStore, id: string, secret: string, now: number): Statement {
  const formerSecrets = formerOnce(subscriptions.secret, subscriptions.formerSecrets, now);
  return store.db
    .update(subscriptions)
    .set({ secret, formerSecrets })
    .where(and(eq(subscriptions.tenant, store.tenant), eq(subscriptions.id, id)));
}

/** Deletes a subscription and its deliveries. */
export function eraseSubscription({ db, tenant }: TenantStore, id: string): Statement {
  return db.delete(subscriptions).where(and(eq(subscriptions.tenant, tenant), eq(subscriptions.id, id)));
}

export function listDeliveries({ db, tenant }: TenantStore, subscription: string, page: Page) {
  const order = { createdAt: eventDeliveries.createdAt, id: eventDeliveries.event };
  return db
    .select({
      id: eventDeliveries.event,
      type: events.type,
      createdAt: eventDeliveries.createdAt,
      state: eventDeliveries.state,
      attempts: eventDeliveries.attempts,
      dueAt: eventDeliveries.dueAt,
      attemptedAt: eventDeliveries.attemptedAt,
      result: eventDeliveries.result,
    })
    .from(eventDeliveries)
    .innerJoin(events, and(eq(events.tenant, eventDeliveries.tenant), eq(events.id, eventDeliveries.event)))
    .where(
      and(
        eq(eventDeliveries.tenant, tenant),
        eq(eventDeliveries.subscription, subscription),
        from(order, page),
      ),
    )
    .orderBy(...newestFirst(order))
    .limit(page.limit);
}
export type ListedDelivery = Awaited<ReturnType<typeof listDeliveries>>[number];
