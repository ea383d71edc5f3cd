import { type DrizzleD1Database, drizzle } from 'drizzle-orm/d1';
import { type Load, withLoad } from '../admission/load.ts';
import { isRead } from './dialect.ts';

/**
 * Access to one tenant's rows. Every query takes it, and tables cannot be imported outside this folder, so a key
 * never reaches another tenant's rows.
 */
export interface TenantStore {
  readonly db: DrizzleD1Database;
  readonly tenant: string;
  /** Set if the caller is limited to some deployments (`reach.ts`). */
  readonly reach?: { readonly actor: string; readonly deployments: readonly string[] } | undefined;
}

/** @param load is charged with the texts that the store reads, and learns of its writes */
export function openStore(db: D1Database, tenant: string, load?: Load): TenantStore {
  if (!load) return { db: drizzle(db), tenant };
  load.tenant = tenant;
  const watched: Pick<D1Database, 'prepare' | 'batch'> = {
    prepare(query) {
      if (!isRead(query)) load.commit();
      return db.prepare(query);
    },
    batch: (statements) => db.batch(statements),
  };
  return { db: withLoad(drizzle(watched as D1Database), load), tenant };
}

/** A statement for `store.db.batch`, which is atomic. */
export type Statement = Parameters<DrizzleD1Database['batch']>[0][number];
