import { sql } from 'drizzle-orm';
import { index, integer, primaryKey, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import { deletedWith } from './columns.ts';
import { deploymentPlans } from './deployments.ts';

/** Endpoints for kube-scheduler. Only the SHA-256 of each secret address is stored. */
export const extenderEndpoints = sqliteTable(
  'extender_endpoints',
  {
    tenant: text().notNull(),
    id: text().notNull(),
    addressHash: text('address_hash').notNull(),
    /** Name of the deployment whose plans are followed. */
    deployment: text().notNull(),
    createdAt: integer('created_at').notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.id] }),
    // A scheduler's request has only the address.
    uniqueIndex('extender_endpoints_address').on(table.addressHash),
    index('extender_endpoints_listed').on(table.tenant, table.createdAt),
  ],
);

/** The places that a plan assigns to replicas, and the pod that took each. */
export const extenderPlaces = sqliteTable(
  'extender_places',
  {
    tenant: text().notNull(),
    plan: text().notNull(),
    /** namespace/name */
    workload: text().notNull(),
    /** The order in which a workload's places are assigned. */
    position: integer().notNull(),
    node: text().notNull(),
    /** The pod's UID, or null while the place is free. */
    pod: text(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.plan, table.workload, table.position] }),
    deletedWith([deploymentPlans.tenant, deploymentPlans.id], [table.tenant, table.plan]),
    uniqueIndex('extender_places_pod').on(table.tenant, table.plan, table.pod).where(sql`pod IS NOT NULL`),
  ],
);
