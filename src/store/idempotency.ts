import { type InferSelectModel, sql } from 'drizzle-orm';
import { matching } from './rows.ts';
import { idempotencyKeys } from './schema/idempotency.ts';
import type { TenantStore } from './tenant-store.ts';

export type Claim = Omit<InferSelectModel<typeof idempotencyKeys>, 'tenant'>;

/**
 * Claims a key, and returns the row of whichever request holds it. An expired lease is taken over with its
 * resource ID, and the caller must check whether that resource exists.
 * @param now milliseconds since 1970
 */
export async function claim({ db, tenant }: TenantStore, wanted: Claim, now: number): Promise<Claim> {
  const isSame = matching(idempotencyKeys, {
    tenant,
    operation: wanted.operation,
    keyDigest: wanted.keyDigest,
  });
  const [, found] = await db.batch([
    db
      .insert(idempotencyKeys)
      .values({ tenant, ...wanted })
      .onConflictDoUpdate({
        target: [idempotencyKeys.tenant, idempotencyKeys.operation, idempotencyKeys.keyDigest],
        set: { holder: wanted.holder, leaseUntil: wanted.leaseUntil },
        setWhere: sql`${idempotencyKeys.status} is null and ${idempotencyKeys.leaseUntil} <= ${now}
          and ${idempotencyKeys.bodyDigest} = ${wanted.bodyDigest}`,
      }),
    db.select().from(idempotencyKeys).where(isSame),
  ]);
  return found[0];
}

/** Records the response, so that a repeated request with this key gets it. */
export async function settle({ db, tenant }: TenantStore, held: Claim, status: number): Promise<void> {
  await db.update(idempotencyKeys).set({ status }).where(rowOf(tenant, held));
}

/** Ends the lease when the resource may or may not exist. The next retry takes over at once and checks. */
export async function abandon({ db, tenant }: TenantStore, held: Claim): Promise<void> {
  await db.update(idempotencyKeys).set({ leaseUntil: 0 }).where(rowOf(tenant, held));
}

/** Frees the key of a request that created nothing. */
export async function release({ db, tenant }: TenantStore, held: Claim): Promise<void> {
  await db.delete(idempotencyKeys).where(rowOf(tenant, held));
}

function rowOf(tenant: string, { operation, keyDigest, resource }: Claim) {
  return matching(idempotencyKeys, { tenant, operation, keyDigest, resource });
}
