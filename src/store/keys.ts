import { and, eq, isNull } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/d1';
import { formerOnce } from './former-secrets.ts';
import { from, newestFirst, type Page } from './page.ts';
import { apiKeys } from './schema/keys.ts';
import type { Row, Statement, TenantStore } from './tenant-store.ts';

export type StoredKey = Row<typeof apiKeys, 'deployments' | 'actor'>;
export type NewKey = Omit<StoredKey, 'tenant' | 'formerSecrets' | 'revokedAt'>;

/** Looks up a key across tenants, because the key determines the tenant. */
export async function findKey(db: D1Database, id: string): Promise<StoredKey | undefined> {
  const [key] = await drizzle(db).select().from(apiKeys).where(eq(apiKeys.id, id));
  return key;
}

export function listKeys({ db, tenant }: TenantStore, page: Page): Promise<StoredKey[]> {
  return db
    .select()
    .from(apiKeys)
    .where(and(eq(apiKeys.tenant, tenant), from(apiKeys, page)))
    .orderBy(...newestFirst(apiKeys))
    .limit(page.limit);
}

export async function keyById({ db, tenant }: TenantStore, id: string): Promise<StoredKey | undefined> {
  const [key] = await db
    .select()
    .from(apiKeys)
    .where(and(eq(apiKeys.tenant, tenant), eq(apiKeys.id, id)));
  return key;
}

export function addKey({ db, tenant }: TenantStore, key: NewKey): Statement {
  return db.insert(apiKeys).values({ tenant, ...key });
}

export function revokeKey({ db, tenant }: TenantStore, id: string, at: number): Statement {
  return db
    .update(apiKeys)
    .set({ revokedAt: at })
    .where(and(eq(apiKeys.tenant, tenant), eq(apiKeys.id, id), isNull(apiKeys.revokedAt)));
}

/** Sets a new secret. The previous one stays valid for a day. */
export function rotateKey({ db, tenant }: TenantStore, id: string, next: string, now: number): Statement {
  return db
    .update(apiKeys)
    .set({ secretHash: next, formerSecrets: formerOnce(apiKeys.secretHash, apiKeys.formerSecrets, now) })
    .where(and(eq(apiKeys.tenant, tenant), eq(apiKeys.id, id)));
}
