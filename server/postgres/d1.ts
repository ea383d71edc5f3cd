/** The part of D1's API that the store uses, on PostgreSQL. */

import type pg from 'pg';
import { isRead, READY_QUERY, SIZE_QUERY } from '../../src/store/dialect.ts';
import { BEGIN_WRITE, createPool, transaction } from './connection.ts';
import type { Query } from './relayed-writes.ts';

/** Fails on a read-only connection, and locks no row. */
const WRITABLE_QUERY = 'SELECT 1 FROM plans WHERE false FOR KEY SHARE';

export interface Postgres {
  db: D1Database;
  /** For queries that need no write lock. */
  pool: pg.Pool;
  close(): Promise<void>;
}

/** A large deletion takes long. Only one writer holds the lock, so the other is free if this one's connection dies. */
const UNDER_LOCK = { query_timeout: 60_000 };

export function connectPostgres(url: string): Postgres {
  // Writers wait for the lock in a pool of their own, so that they never hold up readers.
  const [readers, writers] = [createPool(url, 6), createPool(url, 2)];

  async function execute(queries: readonly Query[]): Promise<pg.QueryArrayResult[]> {
    const areReads = queries.every(({ sql }) => isRead(sql));
    const inOrder = async (client: pg.Pool | pg.PoolClient) => {
      const results: pg.QueryArrayResult[] = [];
      for (const query of queries)
        results.push(await client.query({ ...translate(query), ...(!areReads && UNDER_LOCK) }));
      return results;
    };
    try {
      if (!areReads) return await transaction(writers, BEGIN_WRITE, inOrder);
      if (queries.length === 1) return await inOrder(readers);
      return await transaction(readers, 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY', inOrder);
    } catch (cause) {
      throw databaseError(cause);
    }
  }

  function statement(sql: string, values: readonly unknown[]) {
    const one = async () => (await execute([{ sql, values }]))[0];
    const all = async () => resultOf(await one());
    return {
      sql,
      values,
      bind: (...bound: unknown[]) => statement(sql, bound),
      all,
      run: sql === SIZE_QUERY ? size : all,
      raw: async () => (await one()).rows.map((row) => row.map(fromPostgres)),
      async first(column?: string) {
        const [row] = (await all()).results;
        return (column === undefined ? row : row?.[column]) ?? null;
      },
    };
  }

  async function size() {
    const [{ rows }] = await execute([{ sql: 'SELECT pg_database_size(current_database())', values: [] }]);
    return { meta: { size_after: rows[0][0] } };
  }

  const db = {
    prepare: (sql: string) => statement(sql === READY_QUERY ? WRITABLE_QUERY : sql, []),
    batch: async (queries: Query[]) => (await execute(queries)).map(resultOf),
    exec: (sql: string) => execute([{ sql, values: [] }]),
  } as unknown as D1Database;
  return { db, pool: readers, close: async () => void (await Promise.all([readers.end(), writers.end()])) };
}

/** Gives placeholders their numbers and types. A row's `ctid` is stable under the write lock, like SQLite's `rowid`. */
function translate({ sql, values }: Query): pg.QueryArrayConfig {
  let count = 0;
  const text = sql
    .replace(/'[^']*'|\?|\browid\b/g, (token) => {
      if (token === '?') return `$${++count}${castOf(values[count - 1])}`;
      return token === 'rowid' ? 'ctid' : token;
    })
    .replace(/on conflict \([^)]*\)/, (target) => target.replace(/"\w+"\./g, ''));
  return { text, values: values.map(toPostgres), rowMode: 'array' };
}

function castOf(value: unknown): string {
  if (typeof value === 'string') return '::text';
  if (typeof value === 'boolean' || Number.isSafeInteger(value)) return '::bigint';
  return typeof value === 'number' ? '::float8' : '';
}

/** PostgreSQL's text cannot hold NUL, so it is escaped with the noncharacter U+FFFF. */
export function toPostgres(value: unknown): unknown {
  if (typeof value === 'string') return value.replaceAll('\uffff', '\uffff1').replaceAll('\0', '\uffff0');
  if (value instanceof ArrayBuffer) return Buffer.from(value);
  return typeof value === 'boolean' ? Number(value) : value;
}

function fromPostgres(value: unknown): unknown {
  return typeof value === 'string'
    ? value.replaceAll('\uffff0', '\0').replaceAll('\uffff1', '\uffff')
    : value;
}

function resultOf({ fields, rows }: pg.QueryArrayResult) {
  // Expressions share names such as "?column?", and Drizzle reads a row's values in order.
  const names = fields.map(({ name }, i) =>
    fields.findIndex((each) => each.name === name) < i ? `${name} ${i}` : name,
  );
  const results = rows.map((row) =>
    Object.fromEntries(row.map((value, i) => [names[i], fromPostgres(value)])),
  );
  return { success: true, results, meta: {} };
}

/** An error of the driver or of pg-boss, in the form in which the store and the log recognize a database fault. */
export function databaseError(cause: unknown): Error {
  return new Error(`D1_ERROR: ${inSqliteWords(cause as pg.DatabaseError)}`, { cause });
}

/** The store recognizes faults by SQLite's wording. Messages about bad data may quote it, so only their code is kept. */
function inSqliteWords({ code = '', table, column, message, routine }: pg.DatabaseError): string {
  if (code === '23502') return `NOT NULL constraint failed: ${table}.${column}`;
  if (code === '23503') return 'FOREIGN KEY constraint failed';
  if (code === '23505') return `UNIQUE constraint failed: ${table}`;
  if (code === '22P02' && routine?.startsWith('json')) return 'malformed JSON';
  if (code.startsWith('54')) return 'string or blob too big';
  return code.startsWith('22') ? `invalid data (${code})` : message || code;
}
