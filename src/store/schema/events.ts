import { sql } from 'drizzle-orm';
import { index, integer, primaryKey, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { deletedWith, deploymentLimit } from './columns.ts';
import { formerSecrets } from './former-secrets.ts';

/** Events, subscriptions and deliveries (`docs/guides/events.md`). */

export const events = sqliteTable(
  'events',
  {
    tenant: text().notNull(),
    id: text().notNull(),
    createdAt: integer('created_at').notNull(),
    type: text({
      enum: [
        'plan.ready',
        'plan.approved',
        'plan.rejected',
        'plan.lapsed',
        'plan.applied',
        'plan.failed',
        'job.succeeded',
        'job.stopped',
        'job.failed',
        'snapshot.stale',
        'subscription.test',
        'cluster.changed',
        'cluster.refused',
      ],
    }).notNull(),
    /** The payload, as JSON. */
    data: text().notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.id] }),
    index('events_expiry').on(table.createdAt),
    index('events_listed').on(table.tenant, table.createdAt),
  ],
);

export const subscriptions = sqliteTable(
  'subscriptions',
  {
    tenant: text().notNull(),
    id: text().notNull(),
    createdAt: integer('created_at').notNull(),
    url: text().notNull(),
    /** The subscribed event types, separated by spaces, with a space at each end. */
    types: text().notNull(),
    /** Stored unhashed, because it signs deliveries. */
    secret: text().notNull(),
    /** Rotated secrets, which also sign until they expire. */
    formerSecrets: formerSecrets(),
    /** When the receiver answered that it is permanently gone. */
    disabledAt: integer('disabled_at'),
    deployments: deploymentLimit(),
    /** For a chat: the server's address at which the subscription was made. Null if it gets events. */
    chatOrigin: text('chat_origin'),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.id] }),
    index('subscriptions_listed').on(table.tenant, table.createdAt),
  ],
);

/** One row per event and subscription. */
export const eventDeliveries = sqliteTable(
  'event_deliveries',
  {
    tenant: text().notNull(),
    subscription: text().notNull(),
    event: text().notNull(),
    createdAt: integer('created_at').notNull(),
    state: text({ enum: ['pending', 'delivered', 'failed'] }).notNull(),
    attempts: integer().notNull(),
    /** The time of the next attempt, or null if there is none. */
    dueAt: integer('due_at'),
    attemptedAt: integer('attempted_at'),
    /** The result of the last attempt: the HTTP status, or why there was none. */
    result: text(),
    /** What the receiver or the network has said about a failed attempt. */
    detail: text(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.subscription, table.event] }),
    deletedWith([subscriptions.tenant, subscriptions.id], [table.tenant, table.subscription]),
    deletedWith([events.tenant, events.id], [table.tenant, table.event]),
    index('event_deliveries_listed').on(table.tenant, table.subscription, table.createdAt),
    index('event_deliveries_event').on(table.tenant, table.event),
    index('event_deliveries_due').on(table.dueAt).where(sql`due_at IS NOT NULL`),
    index('event_deliveries_next')
      .on(table.tenant, table.subscription, table.dueAt)
      .where(sql`due_at IS NOT NULL`),
  ],
);
