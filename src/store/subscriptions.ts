import { eq } from 'drizzle-orm';
import { formerOnce } from './former-secrets.ts';
import { from, newestFirst, type Page, selectPage } from './page.ts';
import { subscriptionInReach } from './reach.ts';
import { matching, selectOne } from './rows.ts';
import { eventDeliveries, events, subscriptions } from './schema/events.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

export type StoredSubscription = typeof subscriptions.$inferSelect;
export type NewSubscription = Pick<
  StoredSubscription,
  'id' | 'createdAt' | 'url' | 'types' | 'secret' | 'deployments' | 'chatOrigin'
>;

export const DELIVERY_STATES = eventDeliveries.state.enumValues;

export function listSubscriptions(store: TenantStore, page: Page): Promise<StoredSubscription[]> {
  return selectPage(
    store.db,
    subscriptions,
    matching(subscriptions, { tenant: store.tenant }, subscriptionInReach(store)),
    page,
  );
}

export function subscriptionById(store: TenantStore, id: string): Promise<StoredSubscription | undefined> {
  return selectOne(
    store.db,
    subscriptions,
    matching(subscriptions, { tenant: store.tenant }, subscriptionInReach(store), eq(subscriptions.id, id)),
  );
}

export function addSubscription({ db, tenant }: TenantStore, subscription: NewSubscription): Statement {
  return db.insert(subscriptions).values({ tenant, ...subscription });
}

export function changeSubscription(
  { db, tenant }: TenantStore,
  id: string,
  changes: Partial<Omit<StoredSubscription, 'tenant' | 'id'>>,
): Statement {
  return db.update(subscriptions).set(changes).where(matching(subscriptions, { tenant, id }));
}

/** Sets a new secret. For a day, events are also signed with the previous one. */
export function rotateSubscription(store: TenantStore, id: string, secret: string, now: number): Statement {
  const formerSecrets = formerOnce(subscriptions.secret, subscriptions.formerSecrets, now);
  return store.db
    .update(subscriptions)
    .set({ secret, formerSecrets })
    .where(matching(subscriptions, { tenant: store.tenant, id }));
}

/** Deletes a subscription and its deliveries. */
export function eraseSubscription({ db, tenant }: TenantStore, id: string): Statement {
  return db.delete(subscriptions).where(matching(subscriptions, { tenant, id }));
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
      detail: eventDeliveries.detail,
    })
    .from(eventDeliveries)
    .innerJoin(events, matching(events, { tenant: eventDeliveries.tenant, id: eventDeliveries.event }))
    .where(matching(eventDeliveries, { tenant, subscription }, from(order, page)))
    .orderBy(...newestFirst(order))
    .limit(page.limit);
}
export type ListedDelivery = Awaited<ReturnType<typeof listDeliveries>>[number];
