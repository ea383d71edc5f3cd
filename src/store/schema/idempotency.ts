import { index, integer, primaryKey, sqliteTable, text } from 'drizzle-orm/sqlite-core';

/** What requests with an `Idempotency-Key` came to. */
export const idempotencyKeys = sqliteTable(
  'idempotency_keys',
  {
    tenant: text().notNull(),
    operation: text().notNull(),
    /** SHA-256 of the header. */
    keyDigest: text('key_digest').notNull(),
    bodyDigest: text('body_digest').notNull(),
    /** The id of what is made, drawn before it is made. */
    resource: text().notNull(),
    /** The request that is at work on it, and until when nobody else may be. */
    holder: text().notNull(),
    leaseUntil: integer('lease_until').notNull(),
    /** Status of the answer once it is made; null: it is not. */
    status: integer(),
    createdAt: integer('created_at').notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.operation, table.keyDigest] }),
    index('idempotency_keys_expiry').on(table.createdAt),
  ],
);
