import { and, desc, lt, lte, or, type SQL } from 'drizzle-orm';
import type { DrizzleD1Database } from 'drizzle-orm/d1';
import type { SQLiteColumn, SQLiteTable } from 'drizzle-orm/sqlite-core';

/** A row's position in a list, which is sorted newest first, then by ID. */
export interface Position {
  createdAt: number;
  id: string;
}

/** One page of a list. */
export interface Page {
  limit: number;
  /** The last row of the previous page. */
  after?: Position | undefined;
}

type Listed = { createdAt: SQLiteColumn; id: SQLiteColumn };

/** The condition for rows after the cursor. Undefined for the first page. */
export function from({ createdAt, id }: Listed, { after }: Page): SQL | undefined {
  if (!after) return undefined;
  // The first term lets SQLite seek in the index.
  return and(lte(createdAt, after.createdAt), or(lt(createdAt, after.createdAt), lt(id, after.id)));
}

export function newestFirst({ createdAt, id }: Listed): SQL[] {
  return [desc(createdAt), desc(id)];
}

/** The query for one page of the rows that meet a condition. */
export function selectPage<T extends SQLiteTable & Listed>(
  db: DrizzleD1Database,
  table: T,
  condition: SQL | undefined,
  page: Page,
) {
  return db
    .select()
    .from(table)
    .where(and(condition, from(table, page)))
    .orderBy(...newestFirst(table))
    .limit(page.limit);
}
