/** Stands in for the `cloudflare:` modules and the Worker's engine, so that the API tests also run on the Node platform. */
import { DatabaseSync } from 'node:sqlite';
import { migrate, migrationNames } from '../../../../server/database.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { createNodeRuntime } from '../../../../server/platform.ts';
import { asD1 } from '../../../../server/sqlite-d1.ts';
import { readSettings } from '../../../../src/platform/settings.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';

/** Set by `npm run suite -- postgres`. */
const server = process.env['RESTOW_TEST_POSTGRES'];
const postgres = server && (await (await import('./postgres.js')).apiTestDatabase(server));

let sqlite;
let current;
const db = {
  prepare: (sql) => current.prepare(sql),
  batch: (list) => current.batch(list),
  exec: (sql) => current.exec(sql),
};

export async function reset() {
  if (postgres) {
    current = await postgres.reset();
    return;
  }
  sqlite = new DatabaseSync(':memory:');
  current = asD1(sqlite);
}
await reset();

export const applyD1Migrations = (_db, names) => postgres || migrate(sqlite, names);

const { platform, fetch } = createNodeRuntime({
  db,
  settings: readSettings({ KEYS: 'off' }),
  threads: 1,
  ...(postgres && { limiter: postgres.limiter }),
  log: (line) => console[line.level](JSON.stringify(line)),
});

export const engine = createEngine(loadHighs);
export const env = {
  DB: db,
  TEST_MIGRATIONS: migrationNames(),
  TEST_SCHEMA: migrationNames(),
  ASSETS: platform.assets,
  LIMITER: { getByName: platform.limiter },
  DISPATCHER: { getByName: () => ({ wake: platform.wakeJobs }) },
  COURIER: { getByName: () => ({ wake: platform.wakeReceiver }) },
};
const entry = {
  default: { fetch: async (url, init) => fetch(new Request(url, { duplex: 'half', ...init })) },
};

export { entry as exports };
