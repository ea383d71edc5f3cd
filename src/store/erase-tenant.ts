import { eq } from 'drizzle-orm';
import { TABLES } from './tables.ts';
import type { TenantStore } from './tenant-store.ts';

/** Deletes all of a tenant's rows in one batch, including its keys. */
export async function eraseTenant({ db, tenant }: TenantStore): Promise<void> {
  const [first, ...others] = TABLES.map(({ table, tenant: owner }) =>
    db.delete(table).where(eq(owner, tenant)),
  );
  if (first) await db.batch([first, ...others]);
}
