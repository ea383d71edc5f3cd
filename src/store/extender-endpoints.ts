import { and, eq, type InferSelectModel } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/d1';
import { from, newestFirst, type Page } from './page.ts';
import { inReach } from './reach.ts';
import { extenderEndpoints } from './schema/extenders.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

export type StoredExtender = InferSelectModel<typeof extenderEndpoints>;

/** Looks up an endpoint across tenants, because a scheduler's request has only the address. */
export async function extenderByAddress(
  db: D1Database,
  addressHash: string,
): Promise<StoredExtender | undefined> {
  const [endpoint] = await drizzle(db)
    .select()
    .from(extenderEndpoints)
    .where(eq(extenderEndpoints.addressHash, addressHash));
  return endpoint;
}

export function listExtenders(store: TenantStore, page: Page): Promise<StoredExtender[]> {
  return store.db
    .select()
    .from(extenderEndpoints)
    .where(and(visible(store), from(extenderEndpoints, page)))
    .orderBy(...newestFirst(extenderEndpoints))
    .limit(page.limit);
}

export async function extenderById(store: TenantStore, id: string): Promise<StoredExtender | undefined> {
  const [endpoint] = await store.db.select().from(extenderEndpoints).where(itself(store, id));
  return endpoint;
}

export function addExtender({ db, tenant }: TenantStore, row: Omit<StoredExtender, 'tenant'>): Statement {
  return db.insert(extenderEndpoints).values({ ...row, tenant });
}

export function removeExtender(store: TenantStore, id: string): Statement {
  return store.db.delete(extenderEndpoints).where(itself(store, id));
}

function visible(store: TenantStore) {
  return and(eq(extenderEndpoints.tenant, store.tenant), inReach(store, extenderEndpoints.deployment));
}

function itself(store: TenantStore, id: string) {
  return and(visible(store), eq(extenderEndpoints.id, id));
}
