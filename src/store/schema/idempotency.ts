import { index, integer, primaryKey, sqliteTable, text } from 'drizzle-orm/sqlite-core';

/** The results of requests with an `Idempotency-Key`. */
export const idempotencyKeys = sqliteTable(
  'idempotency_keys',
  {
    tenant: text().notNull(),
    operation: text().notNull(),
    /** SHA-256 of the header. */
    keyDigest: text('key_digest').notNull(),
    bodyDigest: text('body_digest').notNull(),
    /** The resource's ID, generated before it is created. */
    resource: text().notNull(),
    /** The request that holds the key, and when its lease ends. */
    holder: text().notNull(),
    leaseUntil: integer('lease_until').notNull(),
    /** The response status, or null until the resource is created. */
    status: integer(),
    createdAt: integer('created_at').notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.operation, table.keyDigest] }),
    index('idempotency_keys_expiry').on(table.createdAt),
  ],
);
