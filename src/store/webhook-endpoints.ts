import { and, eq, type InferSelectModel } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/d1';
import { formerOnce } from './former-secrets.ts';
import { from, newestFirst, type Page } from './page.ts';
import { inReach } from './reach.ts';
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
export async function endpointByAddress(
  db: D1Database,
  addressHash: string,
): Promise<StoredEndpoint | undefined> {
  const [endpoint] = await drizzle(db)
    .select()
    .from(webhookEndpoints)
    .where(eq(webhookEndpoints.addressHash, addressHash));
  return endpoint;
}

export function listEndpoints(store: TenantStore, page: Page): Promise<StoredEndpoint[]> {
  return store.db
    .select()
    .from(webhookEndpoints)
    .where(and(visible(store), from(webhookEndpoints, page)))
    .orderBy(...newestFirst(webhookEndpoints))
    .limit(page.limit);
}

export async function endpointById(store: TenantStore, id: string): Promise<StoredEndpoint | undefined> {
  const [endpoint] = await store.db.select().from(webhookEndpoints).where(itself(store, id));
  return endpoint;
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
  return and(eq(webhookEndpoints.tenant, store.tenant), inReach(store, webhookEndpoints.deployment));
}

function itself(store: TenantStore, id: string) {
  return and(visible(store), eq(webhookEndpoints.id, id));
}
