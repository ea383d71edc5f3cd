import { index, integer, primaryKey, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import { deletedWith } from './columns.ts';
import { formerSecrets } from './former-secrets.ts';

/** Endpoints that receive alerts. Only the SHA-256 of each address and secret is stored. */
export const webhookEndpoints = sqliteTable(
  'webhook_endpoints',
  {
    tenant: text().notNull(),
    id: text().notNull(),
    addressHash: text('address_hash').notNull(),
    secretHash: text('secret_hash').notNull(),
    /** The hashes of rotated secrets. */
    formerSecrets: formerSecrets(),
    source: text().notNull(),
    /** Name of the deployment whose snapshot is planned. */
    deployment: text().notNull(),
    /** The identity that the source must prove. */
    topic: text(),
    audience: text(),
    email: text(),
    /** Budget alerts below this percentage are ignored. */
    threshold: integer().notNull(),
    coolDownSeconds: integer('cool_down_seconds').notNull(),
    maxSnapshotAgeSeconds: integer('max_snapshot_age_seconds').notNull(),
    createdAt: integer('created_at').notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.id] }),
    // A delivery has only the address.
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
        'unknown-deployment',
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
    deletedWith([webhookEndpoints.tenant, webhookEndpoints.id], [table.tenant, table.endpoint]),
  ],
);

/**
 * The incidents that an endpoint has seen, each with its first delivery. The primary key decides between
 * concurrent deliveries.
 */
export const webhookIncidents = sqliteTable(
  'webhook_incidents',
  {
    tenant: text().notNull(),
    endpoint: text().notNull(),
    /** The SHA-256 of the source's identifier for the incident. */
    identity: text().notNull(),
    delivery: text().notNull(),
    createdAt: integer('created_at').notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.endpoint, table.identity] }),
    index('webhook_incidents_delivery').on(table.tenant, table.delivery),
    deletedWith([webhookDeliveries.tenant, webhookDeliveries.id], [table.tenant, table.delivery]),
  ],
);
