import { index, integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { deploymentLimit } from './columns.ts';
import { formerSecrets } from './former-secrets.ts';

/** Bearer keys, looked up by ID across tenants. Only the SHA-256 of a secret is stored. */
export const apiKeys = sqliteTable(
  'api_keys',
  {
    id: text().primaryKey(),
    tenant: text().notNull(),
    name: text().notNull(),
    secretHash: text('secret_hash').notNull(),
    /** The hashes of rotated secrets. */
    formerSecrets: formerSecrets(),
    /** Separated by spaces. */
    scopes: text().notNull(),
    createdAt: integer('created_at').notNull(),
    expiresAt: integer('expires_at'),
    revokedAt: integer('revoked_at'),
    deployments: deploymentLimit(),
    /** The person who got this key by signing in. */
    actor: text(),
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
    /** The ID or name of the affected resource. */
    subject: text().notNull(),
  },
  (table) => [
    index('audit_entries_expiry').on(table.createdAt),
    index('audit_entries_tenant').on(table.tenant, table.createdAt),
  ],
);
