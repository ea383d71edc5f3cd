/**
 * A request thread lets the main thread write for it. Its own transaction would hold PostgreSQL's write lock, and so stop
 * every writer, for as long as the thread computes for another request.
 */
import { isRead } from '../../src/store/dialect.ts';

export interface Query {
  sql: string;
  values: readonly unknown[];
}

type Method = 'all' | 'run' | 'raw' | 'first';

/** Runs a batch, or else one query by the given method. */
export type Write = (queries: readonly Query[], method?: Method, column?: string) => Promise<unknown>;

/** The main thread's side. */
export function writeTo(db: D1Database): Write {
  return (queries, method, column) => {
    const statements = queries.map(({ sql, values }) => db.prepare(sql).bind(...values));
    return method ? Reflect.apply(statements[0][method], statements[0], [column]) : db.batch(statements);
  };
}

/** @param db the thread's own connections, which then only read */
export function withRelayedWrites(db: D1Database, write: Write): D1Database {
  function statement(sql: string, values: readonly unknown[]): object {
    const by = (method: Method) => (column?: string) => write([{ sql, values }], method, column);
    const bind = (...bound: unknown[]): object => statement(sql, bound);
    return { sql, values, bind, all: by('all'), run: by('run'), raw: by('raw'), first: by('first') };
  }
  return {
    prepare: (sql: string) => (isRead(sql) ? db.prepare(sql) : statement(sql, [])),
    batch: (queries: (Query & D1PreparedStatement)[]) =>
      queries.every(({ sql }) => isRead(sql))
        ? db.batch(queries)
        : write(queries.map(({ sql, values }) => ({ sql, values }))),
  } as D1Database;
}
