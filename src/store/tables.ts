import { getTableColumns, is } from 'drizzle-orm';
import { SQLiteTable } from 'drizzle-orm/sqlite-core';
import * as deployments from './schema/deployments.ts';
import * as events from './schema/events.ts';
import * as extenders from './schema/extenders.ts';
import * as idempotency from './schema/idempotency.ts';
import * as jobs from './schema/jobs.ts';
import * as keys from './schema/keys.ts';
import * as plans from './schema/plans.ts';
import * as webhooks from './schema/webhooks.ts';

/** All tables. Each has a `tenant` column. */
export const TABLES = [deployments, events, extenders, idempotency, jobs, keys, plans, webhooks].flatMap(
  (schema) =>
    Object.values(schema)
      .filter((table) => is(table, SQLiteTable))
      .map((table) => {
        const { tenant } = getTableColumns(table);
        if (!tenant) throw new TypeError('a table without tenants');
        return { table, tenant };
      }),
);
