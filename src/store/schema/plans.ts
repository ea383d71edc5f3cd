import { sql } from 'drizzle-orm';
import {
  foreignKey,
  index,
  integer,
  primaryKey,
  sqliteTable,
  text,
  uniqueIndex,
} from 'drizzle-orm/sqlite-core';
import { held } from './held.ts';

/** Solved plans, so that a question asked again costs a read. Digests are as `model/canonical.ts` writes them. */

/** One row for every question that was answered. The question digest includes the solver's version. */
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
 * A plan's JSON in pieces, because a D1 value ends at 2 MB. Keyed by the question and not by the plan's id: the
 * same question has the same bytes, so two writers at once write the same rows.
 */
export const planChunks = sqliteTable(
  'plan_chunks',
  {
    tenant: text().notNull(),
    questionDigest: text('question_digest').notNull(),
    position: integer().notNull(),
    json: text().notNull(),
  },
  (table) => [
    primaryKey({ columns: [table.tenant, table.questionDigest, table.position] }),
    foreignKey({
      columns: [table.tenant, table.questionDigest],
      foreignColumns: [plans.tenant, plans.questionDigest],
    }).onDelete('cascade'),
  ],
);

/**
 * Request bodies whose question is known, so that the very same bytes need not be parsed again
 * (`docs/design/storage.md`). Another version of the solver may read them otherwise, so it is in the key.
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
    foreignKey({
      columns: [table.tenant, table.questionDigest],
      foreignColumns: [plans.tenant, plans.questionDigest],
    }).onDelete('cascade'),
  ],
);
