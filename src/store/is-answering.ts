import { READY_QUERY, SIZE_QUERY } from './dialect.ts';

/** Whether the database answers, with its tables in place. */
export async function isAnswering(db: D1Database): Promise<boolean> {
  return db
    .prepare(READY_QUERY)
    .all()
    .then(
      () => true,
      () => false,
    );
}

/** Size of the whole database in bytes. */
export async function databaseBytes(db: D1Database): Promise<number> {
  return (await db.prepare(SIZE_QUERY).run()).meta.size_after;
}
