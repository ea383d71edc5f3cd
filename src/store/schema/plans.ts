import { sql } from 'drizzle-orm';
import { index, integer, primaryKey, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import { deletedWith, plainLength } from './columns.ts';
import { held } from './held.ts';

/** The plan cache. Digests come from `model/canonical.ts`. */

/** One row per solved request. The request digest includes the solver version. */
export const plans = sqliteTable(
  'plans',
  {
    id: text().primaryKey(),
    tenant: text().notNull(),
    questionDigest: text('question_digest').notNull(),
    /** Unix milliseconds, for the cleanup. It is never part of a plan. */
    createdAt: integer('created_at').notNull(),
    held: held(),
  },
  (table) => [
    uniqueIndex('plans_question').on(table.tenant, table.questionDigest),
    index('plans_expiry').on(table.createdAt).where(sql`held = 0`),
  ],
);

/**
 * A plan's JSON in chunks, because a D1 value holds at most 2 MB. The key is the request digest, not the plan ID,
 * so that concurrent writers write identical rows.
 */
export const planChunks = sqliteTable(
  'plan_chunks',
  {
    tenant: text().notNull(),
    questionDigest: text('question_digest').notNull(),
    position: integer().notNull(),
    json: text().notNull(),
    plainLength: plainLength(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.questionDigest, table.position] }),
    deletedWith([plans.tenant, plans.questionDigest], [table.tenant, table.questionDigest]),
  ],
);

/**
 * Maps request bodies to cached plans, so that identical bytes need not be parsed again
 * (`docs/design/storage.md`). The solver version is in the key, because another version may parse them
 * differently.
 */
export const askedBodies = sqliteTable(
  'asked_bodies',
  {
    tenant: text().notNull(),
    bodyDigest: text('body_digest').notNull(),
    solverVersion: text('solver_version').notNull(),
    questionDigest: text('question_digest').notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.bodyDigest, table.solverVersion] }),
    index('asked_bodies_question').on(table.tenant, table.questionDigest),
    deletedWith([plans.tenant, plans.questionDigest], [table.tenant, table.questionDigest]),
  ],
);
