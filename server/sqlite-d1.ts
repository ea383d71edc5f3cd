import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite';
import { isRead } from '../src/store/dialect.ts';

const MAX_CACHED_STATEMENTS = 500;
const USED_BYTES = `SELECT (page_count - freelist_count) * page_size AS bytes
  FROM pragma_page_count, pragma_freelist_count, pragma_page_size`;

/** @param onlyReads spares the write lock, for which a thread would block while another one writes */
export function transaction<T>(sqlite: DatabaseSync, work: () => T, onlyReads = false): T {
  sqlite.exec(onlyReads ? 'BEGIN' : 'BEGIN IMMEDIATE');
  try {
    const result = work();
    sqlite.exec('COMMIT');
    return result;
  } catch (error) {
    // SQLite rolls back by itself when the disk is full.
    if (sqlite.isTransaction) sqlite.exec('ROLLBACK');
    throw error;
  }
}

/** The part of D1's API that the store uses, on an embedded SQLite database. */
export function asD1(sqlite: DatabaseSync): D1Database {
  const cache = new Map<string, StatementSync>();

  function rows(sql: string, values: readonly unknown[], asArrays = false) {
    if (cache.size > MAX_CACHED_STATEMENTS) cache.clear();
    const prepared = cache.get(sql) ?? sqlite.prepare(sql);
    cache.set(sql, prepared);
    prepared.setReturnArrays(asArrays);
    return prepared.all(...values.map(toSqlite));
  }

  const meta = {
    get size_after() {
      return rows(USED_BYTES, [])[0]['bytes'];
    },
  };

  function statement(sql: string, values: readonly unknown[]) {
    const execute = () => ({ success: true, results: rows(sql, values), meta });
    return {
      sql,
      execute,
      bind: (...bound: unknown[]) => statement(sql, bound),
      all: () => attempt(execute),
      run: () => attempt(execute),
      raw: () => attempt(() => rows(sql, values, true)),
      first: (column?: string) =>
        attempt(() => {
          const [row] = rows(sql, values);
          return (column === undefined ? row : row?.[column]) ?? null;
        }),
    };
  }

  return {
    prepare: (sql: string) => statement(sql, []),
    batch: (statements: { sql: string; execute(): unknown }[]) =>
      attempt(() =>
        transaction(
          sqlite,
          () => statements.map(({ execute }) => execute()),
          statements.every(({ sql }) => isRead(sql)),
        ),
      ),
    exec: (sql: string) => attempt(() => sqlite.exec(sql)),
  } as unknown as D1Database;
}

/** The store recognizes database faults by D1's prefix. */
async function attempt<T>(query: () => T): Promise<T> {
  try {
    return query();
  } catch (cause) {
    throw new Error(`D1_ERROR: ${(cause as Error).message}`, { cause });
  }
}

function toSqlite(value: unknown): SQLInputValue {
  if (value instanceof ArrayBuffer) return new Uint8Array(value);
  // Node binds every number as a float, which JSON functions would print as "1.0".
  if (typeof value === 'boolean' || Number.isSafeInteger(value)) return BigInt(value as number | boolean);
  return value as SQLInputValue;
}
