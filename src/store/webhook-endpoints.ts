import { and, eq, type InferSelectModel } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/d1';
import { formerOnce } from './former-secrets.ts';
import { type Page, selectPage } from './page.ts';
import { inReach } from './reach.ts';
import { matching, selectOne } from './rows.ts';
import { webhookEndpoints } from './schema/webhooks.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

export type StoredEndpoint = InferSelectModel<typeof webhookEndpoints>;
export type NewEndpoint = Omit<StoredEndpoint, 'tenant'>;
/** The fields of an endpoint that can be updated. */
export type EndpointRules = Pick<
  StoredEndpoint,
  'deployment' | 'threshold' | 'coolDownSeconds' | 'maxSnapshotAgeSeconds'
>;

/** Looks up an endpoint across tenants, because a delivery has only the address. */
export function endpointByAddress(db: D1Database, addressHash: string): Promise<StoredEndpoint | undefined> {
  return selectOne(drizzle(db), webhookEndpoints, eq(webhookEndpoints.addressHash, addressHash));
}

export function listEndpoints(store: TenantStore, page: Page): Promise<StoredEndpoint[]> {
  return selectPage(store.db, webhookEndpoints, visible(store), page);
}

export function endpointById(store: TenantStore, id: string): Promise<StoredEndpoint | undefined> {
  return selectOne(store.db, webhookEndpoints, itself(store, id));
}

export function addEndpoint({ db, tenant }: TenantStore, row: NewEndpoint): Statement {
  return db.insert(webhookEndpoints).values({ ...row, tenant });
}

/** Updates only the given fields, so that a concurrent update of others is kept. */
export function changeEndpoint(
  store: TenantStore,
  id: string,
  rules: { [Name in keyof EndpointRules]?: EndpointRules[Name] | undefined },
) {
  // `rules` may be empty, and an UPDATE needs a column. Setting the ID would check every delivery's foreign key.
  return store.db
    .update(webhookEndpoints)
    .set({ createdAt: webhookEndpoints.createdAt, ...rules })
    .where(itself(store, id))
    .returning();
}

/** Sets a new secret. The previous one stays valid for a day. */
export function rotateSecret(store: TenantStore, id: string, next: string, now: number): Statement {
  return store.db
    .update(webhookEndpoints)
    .set({
      secretHash: next,
      formerSecrets: formerOnce(webhookEndpoints.secretHash, webhookEndpoints.formerSecrets, now),
    })
    .where(itself(store, id));
}

/** Deletes an endpoint and its deliveries. */
export function removeEndpoint(store: TenantStore, id: string): Statement {
  return store.db.delete(webhookEndpoints).where(itself(store, id));
}

function visible(store: TenantStore) {
  return matching(webhookEndpoints, { tenant: store.tenant }, inReach(store, webhookEndpoints.deployment));
}

function itself(store: TenantStore, id: string) {
  return and(visible(store), eq(webhookEndpoints.id, id));
}
