/** The conditions and queries that all tables share. */
import { and, type Column, eq, type InferSelectModel, type SQL, type SQLWrapper } from 'drizzle-orm';
import type { DrizzleD1Database } from 'drizzle-orm/d1';
import type { SQLiteTable } from 'drizzle-orm/sqlite-core';

/** Values by column. The tenant cannot be left out. */
type Values<T extends SQLiteTable> = { tenant: string | Column } & {
  [Name in keyof InferSelectModel<T>]?: NonNullable<InferSelectModel<T>[Name]> | SQLWrapper;
};

/** The condition for the rows of a tenant that have these values, and meet the further conditions. */
export function matching<T extends SQLiteTable>(
  table: T,
  values: Values<T>,
  ...more: (SQL | undefined)[]
): SQL | undefined {
  const equal = Object.entries(values).map(([name, value]) => eq(Reflect.get(table, name) as Column, value));
  return and(...equal, ...more);
}

/** The row that a condition on a unique key selects. */
export async function selectOne<T extends SQLiteTable>(
  db: DrizzleD1Database,
  table: T,
  condition: SQL | undefined,
): Promise<InferSelectModel<T> | undefined> {
  const [row] = await db.select().from(table).where(condition);
  return row as InferSelectModel<T> | undefined;
}
