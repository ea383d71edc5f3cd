import {
  foreignKey,
  index,
  integer,
  primaryKey,
  sqliteTable,
  text,
  uniqueIndex,
} from 'drizzle-orm/sqlite-core';
import { formerSecrets } from './former-secrets.ts';

/** Addresses that alerts are posted to. Neither the address nor its secrets are stored, only the SHA-256 of them. */
export const webhookEndpoints = sqliteTable(
  'webhook_endpoints',
  {
    tenant: text().notNull(),
    id: text().notNull(),
    addressHash: text('address_hash').notNull(),
    secretHash: text('secret_hash').notNull(),
    /** Hashes of the secrets before. */
    formerSecrets: formerSecrets(),
    source: text().notNull(),
    /** Name of the deployment whose snapshot is planned. */
    deployment: text().notNull(),
    /** Whom the source must prove to be. */
    topic: text(),
    audience: text(),
    email: text(),
    /** Percent of a budget from which on it matters. */
    threshold: integer().notNull(),
    coolDownSeconds: integer('cool_down_seconds').notNull(),
    maxSnapshotAgeSeconds: integer('max_snapshot_age_seconds').notNull(),
    createdAt: integer('created_at').notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.id] }),
    // A delivery knows nothing but the address.
    uniqueIndex('webhook_endpoints_address').on(table.addressHash),
  ],
);

/** Accepted alerts, each with its outcome. */
export const webhookDeliveries = sqliteTable(
  'webhook_deliveries',
  {
    tenant: text().notNull(),
    id: text().notNull(),
    endpoint: text().notNull(),
    createdAt: integer('created_at').notNull(),
    /** The alert as JSON, its identities hashed. */
    alert: text().notNull(),
    outcome: text({
      enum: [
        'job',
        'duplicate',
        'joined',
        'resolved',
        'below-threshold',
        'snapshot-too-old',
        'options-unfit',
      ],
    }).notNull(),
    /** The job, for the outcomes `job` and `joined`. */
    job: text(),
    /** For `duplicate`: the first delivery of this incident. */
    duplicateOf: text('duplicate_of'),
    redeliveryOf: text('redelivery_of'),
    /**
     * For `job`: its sequence number at the endpoint. The number is unique, so only one of two concurrent
     * deliveries can start a job.
     */
    turn: integer(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.id] }),
    uniqueIndex('webhook_deliveries_turn').on(table.tenant, table.endpoint, table.turn),
    index('webhook_deliveries_expiry').on(table.createdAt),
    index('webhook_deliveries_listed').on(table.tenant, table.endpoint, table.createdAt),
    foreignKey({
      columns: [table.tenant, table.endpoint],
      foreignColumns: [webhookEndpoints.tenant, webhookEndpoints.id],
    }).onDelete('cascade'),
  ],
);

/** Incidents that an endpoint has been told of, and by which delivery. Its key settles which of two at once is first. */
export const webhookIncidents = sqliteTable(
  'webhook_incidents',
  {
    tenant: text().notNull(),
    endpoint: text().notNull(),
    /** SHA-256 of what the source knows it by. */
    identity: text().notNull(),
    delivery: text().notNull(),
    createdAt: integer('created_at').notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.endpoint, table.identity] }),
    index('webhook_incidents_delivery').on(table.tenant, table.delivery),
    foreignKey({
      columns: [table.tenant, table.delivery],
      foreignColumns: [webhookDeliveries.tenant, webhookDeliveries.id],
    }).onDelete('cascade'),
  ],
);
