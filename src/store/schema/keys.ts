import { index, integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { formerSecrets } from './former-secrets.ts';

/** Bearer keys. A key is found by its id before its tenant is known; its secret is nowhere, only the SHA-256 of it. */
export const apiKeys = sqliteTable(
  'api_keys',
  {
    id: text().primaryKey(),
    tenant: text().notNull(),
    name: text().notNull(),
    secretHash: text('secret_hash').notNull(),
    /** Hashes of the secrets before. */
    formerSecrets: formerSecrets(),
    /** Separated by spaces. */
    scopes: text().notNull(),
    createdAt: integer('created_at').notNull(),
    expiresAt: integer('expires_at'),
    revokedAt: integer('revoked_at'),
  },
  (table) => [
    index('api_keys_expiry').on(table.revokedAt, table.expiresAt),
    index('api_keys_tenant').on(table.tenant, table.createdAt),
  ],
);

/** The audit log. */
export const auditEntries = sqliteTable(
  'audit_entries',
  {
    id: text().primaryKey(),
    tenant: text().notNull(),
    createdAt: integer('created_at').notNull(),
    /** Id of the key; `local` without keys. */
    actor: text().notNull(),
    /** The operationId. */
    action: text().notNull(),
    /** Id or name of what it was done to. */
    subject: text().notNull(),
  },
  (table) => [
    index('audit_entries_expiry').on(table.createdAt),
    index('audit_entries_tenant').on(table.tenant, table.createdAt),
  ],
);
