import { and, desc, lt, lte, or, type SQL } from 'drizzle-orm';
import type { SQLiteColumn } from 'drizzle-orm/sqlite-core';

/** Where a row stands in a list: newest first, then by id. */
export interface Position {
  createdAt: number;
  id: string;
}

/** Part of a list. */
export interface Page {
  limit: number;
  /** The last row of the part before this one. */
  after?: Position | undefined;
}

type Listed = { createdAt: SQLiteColumn; id: SQLiteColumn };

/** The condition on rows of a table that a page starts with; undefined: none. */
export function from({ createdAt, id }: Listed, { after }: Page): SQL | undefined {
  if (!after) return undefined;
  // The first term lets SQLite seek in the index.
  return and(lte(createdAt, after.createdAt), or(lt(createdAt, after.createdAt), lt(id, after.id)));
}

export function newestFirst({ createdAt, id }: Listed): SQL[] {
  return [desc(createdAt), desc(id)];
}
