import { applyD1Migrations, reset } from 'cloudflare:test';
import { env } from 'cloudflare:workers';

/** `sqlite-object.js`, which outlasts `reset`. */
interface SqliteObject {
  query(body: string, wantsColumns: boolean): Promise<string>;
  empty(schema: string): Promise<void>;
  drop(): Promise<void>;
}

declare global {
  namespace Cloudflare {
    interface Env {
      TEST_MIGRATIONS: Parameters<typeof applyD1Migrations>[1];
      /** What the migrations end with. */
      TEST_SCHEMA: Parameters<typeof applyD1Migrations>[1];
      /** Absent where the tests use the platform's own database. */
      TEST_SQLITE?: { getByName(name: string): SqliteObject };
    }
  }
}

const sqlite = env.TEST_SQLITE;

// D1's client sends every query through this method of its sessions.
if (sqlite)
  Object.getPrototypeOf(env.DB.withSession())._wrappedFetch = async (url: string, init: { body: string }) => {
    const text = await sqlite.getByName('db').query(init.body, url.endsWith('ROWS_AND_COLUMNS'));
    return { text: () => text };
  };

/** Deletes all Durable Objects and all tables. */
export async function dropAll(): Promise<void> {
  // workerd evicts a database that was idle for ten seconds, and `reset` then misses it.
  await env.DB.prepare('SELECT 1').run();
  await reset();
  await sqlite?.getByName('db').drop();
}

/** Deletes all Durable Objects, and leaves an empty, migrated database. */
export async function emptyAll(): Promise<void> {
  if (sqlite) {
    await reset();
    return sqlite.getByName('db').empty(env.TEST_SCHEMA.flatMap(({ queries }) => queries).join(';'));
  }
  await dropAll();
  await applyD1Migrations(env.DB, env.TEST_SCHEMA);
}
