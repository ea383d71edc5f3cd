import { and, eq, type InferSelectModel } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/d1';
import { type Page, selectPage } from './page.ts';
import { inReach } from './reach.ts';
import { matching, selectOne } from './rows.ts';
import { extenderEndpoints } from './schema/extenders.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

export type StoredExtender = InferSelectModel<typeof extenderEndpoints>;

/** Looks up an endpoint across tenants, because a scheduler's request has only the address. */
export function extenderByAddress(db: D1Database, addressHash: string): Promise<StoredExtender | undefined> {
  return selectOne(drizzle(db), extenderEndpoints, eq(extenderEndpoints.addressHash, addressHash));
}

export function listExtenders(store: TenantStore, page: Page): Promise<StoredExtender[]> {
  return selectPage(store.db, extenderEndpoints, visible(store), page);
}

export function extenderById(store: TenantStore, id: string): Promise<StoredExtender | undefined> {
  return selectOne(store.db, extenderEndpoints, itself(store, id));
}

export function addExtender({ db, tenant }: TenantStore, row: Omit<StoredExtender, 'tenant'>): Statement {
  return db.insert(extenderEndpoints).values({ ...row, tenant });
}

export function removeExtender(store: TenantStore, id: string): Statement {
  return store.db.delete(extenderEndpoints).where(itself(store, id));
}

function visible(store: TenantStore) {
  return matching(extenderEndpoints, { tenant: store.tenant }, inReach(store, extenderEndpoints.deployment));
}

function itself(store: TenantStore, id: string) {
  return and(visible(store), eq(extenderEndpoints.id, id));
}
