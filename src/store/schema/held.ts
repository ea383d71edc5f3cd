import { integer } from 'drizzle-orm/sqlite-core';

/**
 * Marks an expired row that another row still refers to, so that cleanup does not read it on every run.
 * Triggers clear the mark when a reference goes away (`migrations/0005_triggers.sql`).
 */
export function held() {
  return integer().notNull().default(0);
}
