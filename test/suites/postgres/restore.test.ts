import { execFileSync } from 'node:child_process';
import pg from 'pg';
import { expect, test } from 'vitest';
import { keyStatus } from '../../../server/first-key.ts';
import type { KeyStatus } from '../../../server/own-key.ts';
import { openPostgres } from '../../../server/postgres/migrate.ts';
import { harness } from '../../unit/client/cli/harness.ts';
import { unpack } from '../released/data-folders.ts';
import { createDatabase, PASSWORD, program, startPostgres } from './instance.ts';

const { restow } = harness();
const REFUSAL = /filled from a dump.*Run "restow restore --database URL".*--keep-keys/;

function dumpOf(database: string, ...flags: string[]): Buffer {
  return execFileSync(program('pg_dump'), ['--format=custom', ...flags, database]);
}

function load(input: Buffer, database: string, tool = 'pg_restore'): string {
  execFileSync(program(tool), ['--dbname', database], { input });
  return database;
}

async function query(database: string, sql: string): Promise<object[]> {
  const client = new pg.Client(database);
  await client.connect();
  return (await client.query(sql).finally(() => client.end())).rows;
}

async function open(database: string): Promise<void> {
  await (await openPostgres(database)).close();
}

async function statusOf(key: string, database: string): Promise<KeyStatus> {
  const { db, close } = await openPostgres(database);
  return keyStatus(db, key).finally(close);
}

async function usedDatabase(): Promise<{ original: string; key: string }> {
  const original = await createDatabase();
  return { original, key: (await restow('first-key', '--database', original)).out.trim() };
}

async function restore(database: string, ...flags: string[]): Promise<string> {
  const { code, out, err } = await restow('restore', '--database', database, ...flags);
  expect(code, err).toBe(0);
  return out.trim();
}

test.each([
  ['pg_restore', 'custom', [], 'withdrawn'],
  ['psql', 'plain', ['--keep-keys'], 'valid'],
])('a database that %s has filled opens only after a restore', async (tool, format, flags, status) => {
  const { original, key } = await usedDatabase();
  const copy = load(dumpOf(original, `--format=${format}`), await createDatabase(), tool);
  for (const command of [['serve'], ['first-key'], ['copy-data', '--data', unpack('serve-data')]])
    expect(await restow(...command, '--database', copy), command[0]).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringMatching(REFUSAL),
    });
  const created = await restore(copy, ...flags);
  expect(await Promise.all([statusOf(key, copy), statusOf(created, copy), statusOf(key, original)])).toEqual([
    status,
    'valid',
    'valid',
  ]);
});

test('a copy is refused although its tables have the OIDs of the original', async () => {
  const [first, second] = await Promise.all([startPostgres(), startPostgres()]);
  load(dumpOf((await usedDatabase()).original), first.url);
  await restore(first.url);
  load(dumpOf(first.url), second.url);
  const oids = "SELECT 'api_keys'::regclass::oid AS keys, 'restow_migrations'::regclass::oid AS migrations";
  expect(await query(second.url, oids)).toEqual(await query(first.url, oids));
  await expect(open(second.url)).rejects.toThrow(REFUSAL);
});

test('a restore that fails withdraws nothing, and the database stays refused', async () => {
  const copy = load(dumpOf((await usedDatabase()).original), await createDatabase());
  for (const [obstacle, removal] of [
    [
      'ALTER TABLE api_keys ADD CONSTRAINT kept CHECK (revoked_at IS NULL)',
      'ALTER TABLE api_keys DROP CONSTRAINT kept',
    ],
    ['CREATE VIEW kept AS SELECT * FROM restow_identity', 'DROP VIEW kept'],
  ]) {
    await query(copy, obstacle);
    expect((await restow('restore', '--database', copy)).code).toBe(1);
    expect(await query(copy, 'SELECT revoked_at FROM api_keys')).toEqual([{ revoked_at: null }]);
    await expect(open(copy)).rejects.toThrow(REFUSAL);
    await query(copy, removal);
  }
});

test('the dump of a copied data folder is refused', async () => {
  const original = await createDatabase();
  await restow('copy-data', '--data', unpack('serve-data'), '--database', original);
  await expect(open(load(dumpOf(original), await createDatabase()))).rejects.toThrow(REFUSAL);
});

test('the dump of an unused database can be restored, but not before its rows are loaded', async () => {
  const [original, copy] = [await createDatabase(), await createDatabase()];
  await open(original);
  load(dumpOf(original, '--section=pre-data'), copy);
  await expect(open(copy)).rejects.toThrow(REFUSAL);
  expect((await restow('restore', '--database', copy)).err).toContain('is empty');
  load(dumpOf(original, '--section=data', '--section=post-data'), copy);
  expect(await statusOf(await restore(copy), copy)).toBe('valid');
});

test('a dump that is loaded into the tables of a new server is refused', async () => {
  const copy = await createDatabase();
  await open(copy);
  const dump = dumpOf((await usedDatabase()).original);
  // It reports the tables that exist, and still loads their rows.
  expect(() =>
    execFileSync(program('pg_restore'), ['--dbname', copy], { input: dump, stdio: 'pipe' }),
  ).toThrow();
  await expect(open(copy)).rejects.toThrow(REFUSAL);
});

test("the server's role can open a database that an administrator has restored", async () => {
  const copy = load(dumpOf((await usedDatabase()).original), await createDatabase());
  const username = `role_${crypto.randomUUID().replaceAll('-', '')}`;
  await query(
    copy,
    `CREATE ROLE ${username} LOGIN PASSWORD '${PASSWORD}'; GRANT ALL ON SCHEMA public TO ${username};
    GRANT ALL ON ALL TABLES IN SCHEMA public TO ${username}`,
  );
  const key = await restore(copy);
  expect(await statusOf(key, Object.assign(new URL(copy), { username }).href)).toBe('valid');
});

test("the tables' owner can restore the next dump after an administrator has restored one", async () => {
  const username = `role_${crypto.randomUUID().replaceAll('-', '')}`;
  const asOwner = (database: string) => Object.assign(new URL(database), { username }).href;
  const databases = [await createDatabase(), await createDatabase(), await createDatabase()];
  const [original, first, second] = databases;
  await query(original, `CREATE ROLE ${username} LOGIN PASSWORD '${PASSWORD}'`);
  for (const database of databases) await query(database, `GRANT ALL ON SCHEMA public TO ${username}`);
  await restow('first-key', '--database', asOwner(original));
  await restore(load(dumpOf(original), first));
  load(dumpOf(first), second);
  expect(await statusOf(await restore(asOwner(second)), asOwner(second))).toBe('valid');
});

test('replicas mark the database of an earlier release, and it opens after maintenance', async () => {
  const { original, key } = await usedDatabase();
  await query(original, 'DROP TABLE restow_identity');
  await Promise.all([original, original, original].map(open));
  await expect(open(load(dumpOf(original), await createDatabase()))).rejects.toThrow(REFUSAL);

  await query(original, 'VACUUM FULL');
  // As a migration that rebuilds a table.
  await query(original, 'CREATE TABLE rebuilt AS TABLE api_keys; DROP TABLE api_keys CASCADE');
  await query(original, 'ALTER TABLE rebuilt RENAME TO api_keys');
  const name = new URL(original).pathname.slice(1);
  await query(new URL('postgres', original).href, `ALTER DATABASE ${name} RENAME TO ${name}_renamed`);
  expect(await statusOf(key, `${original}_renamed`)).toBe('valid');
});
