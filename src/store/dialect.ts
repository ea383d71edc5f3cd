import { type SQL, sql } from 'drizzle-orm';

/**
 * The expressions that need care to mean the same in SQLite and PostgreSQL. `migrations/postgres` defines SQLite's
 * functions there. Quoted names are keywords in PostgreSQL.
 */

/** PostgreSQL has no size in a statement's metadata, so its adapter answers this query with one. */
export const SIZE_QUERY = 'SELECT 1 AS size';

/** For this query, PostgreSQL's adapter also checks that the connection may write. */
export const READY_QUERY = 'SELECT 1 FROM plans LIMIT 1';

/** A string, or an object as JSON. @param path such as `.best.cost` or `[0]` */
export function jsonText(json: unknown, path: string): SQL<string | null> {
  return sql`json_extract(${json}, ${`$${path}`})`;
}

/** A number, or a boolean as 0 or 1. */
export function jsonNumber(json: unknown, path: string): SQL<number | null> {
  return sql`CAST(${jsonText(json, path)} AS NUMERIC)`;
}

/** An object of exactly two fields, as JSON. */
export function jsonPair(fields: Record<string, unknown>): SQL<string> {
  const [[first, a], [second, b]] = Object.entries(fields);
  return sql`"json_object"(${first}, ${a}, ${second}, ${b})`;
}

/** Whether a value is in a list. The list is one parameter, because D1 takes at most 100. */
export function isAmong(value: unknown, list: readonly string[]): SQL {
  return sql`${value} IN (SELECT value FROM json_each(${JSON.stringify(list)}))`;
}

export function least(a: unknown, b: unknown): SQL<number> {
  return sql`CASE WHEN ${a} < ${b} THEN ${a} ELSE ${b} END`;
}

/** A text column that SQLite must not look up in an index. */
export function unindexed(column: unknown): SQL {
  return sql`(${column} || '')`;
}

/** Fails with "malformed JSON" unless the condition holds. */
export function failUnless(condition: SQL): SQL {
  return sql`"json"(CASE WHEN ${condition} THEN '1' ELSE 'unmet' END)`;
}

export function isRead(query: string): boolean {
  return /^\s*select/i.test(query);
}
