import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import snapshot from '../../../examples/hand/snapshot.json' with { type: 'json' };
import { openDatabase } from '../../../server/database.ts';
import { provideOwnKey } from '../../../server/own-key.ts';
import { startServer } from '../../../server/server.ts';
import { openStorage } from '../../../server/storage.ts';
import { harness } from '../client/commands/harness.ts';
import { solverPool } from './shared-pool.ts';

const { folder, restow } = harness();
const fresh = (): string => mkdtempSync(join(folder, 'data-'));

async function serve(data: string, env = {}) {
  const server = await startServer({
    host: '127.0.0.1',
    port: 0,
    data,
    threads: 1,
    solverPool,
    env,
    log: () => {},
  });
  onTestFinished(server.close);
  const ask = async (key: string, method: string, path: string, body?: object) => {
    const headers = { Authorization: `Bearer ${key}`, 'Content-Type': 'application/json', Prefer: 'wait=50' };
    const response = await fetch(`${server.url}/v1/${path}`, { method, headers, body: JSON.stringify(body) });
    return { ...(await response.json().catch(() => ({}))), status: response.status };
  };
  return { ...server, ask };
}

test('a backup of an open database has what is still in its log, and overwrites nothing', async () => {
  const [data, restored, file] = [fresh(), fresh(), join(fresh(), 'backup')];
  const running = openDatabase(data);
  running.exec("CREATE TABLE notes (text); INSERT INTO notes VALUES ('kept')");
  expect((await restow('backup', file, '--data', data)).code).toBe(0);
  expect(statSync(file).mode & 0o077).toBe(0);
  expect(await restow('backup', file, '--data', data)).toMatchObject({
    code: 1,
    err: expect.stringContaining('EEXIST'),
  });
  expect((await restow('restore', join(data, 'restow.sqlite'), '--data', restored)).code).toBe(1);
  running.close();
  expect((await restow('restore', file, '--data', restored)).code).toBe(0);
  const copy = openDatabase(restored);
  expect(copy.prepare('SELECT text FROM notes').get()).toEqual({ text: 'kept' });
  copy.close();
  expect((await restow('backup', join(folder, 'other'), '--data', folder)).err).toContain('no restow.sqlite');
});

test.each([
  [[], 401],
  [['--keep-keys'], 200],
])('a backup starts only after restore %j, which lapses its approvals', async (flags, statusOfOldKey) => {
  const [data, copied, file] = [fresh(), fresh(), join(fresh(), 'backup')];
  const first = await serve(data);
  const old = await first.createAdminKey('team');
  await first.ask(old, 'PUT', 'deployments/shop/snapshot', snapshot);
  const plan = `deployments/shop/plans/${(await first.ask(old, 'POST', 'deployments/shop/plans', {})).id}`;
  expect((await first.ask(old, 'POST', `${plan}/approve`, {})).state).toBe('approved');
  await first.ask(old, 'PUT', 'deployments/shop/approval-policy', { automatic: true, maxMoves: 9 });
  const endpoint = await first.ask(old, 'POST', 'webhook-endpoints', {
    source: 'cloudevents',
    deployment: 'shop',
  });
  const chat = await first.ask(old, 'POST', 'subscriptions', {
    url: 'https://chat.example.com/secret-path',
    types: ['snapshot.stale'],
  });
  await restow('backup', file, '--data', data);
  expect((await restow('restore', file, '--data', data)).err).toContain('another server is using');
  await first.close();
  copyFileSync(file, join(copied, 'restow.sqlite'));
  await expect(serve(copied)).rejects.toThrow('restow restore');

  const { out, err } = await restow('restore', file, '--data', data, ...flags);
  for (const listed of [
    'approval policy for shop',
    `${endpoint.id} for shop`,
    `${chat.id} for chat.example.com (`,
  ])
    expect(err).toContain(listed);
  const key = out.trim();
  const second = await serve(data);
  expect(await second.ask(key, 'GET', 'deployments/shop/approval-policy')).toMatchObject({
    automatic: flags.length > 0,
    maxMoves: 9,
  });
  expect((await second.ask(old, 'GET', 'me')).status).toBe(statusOfOldKey);
  expect(await second.ask(key, 'GET', plan)).toMatchObject({
    state: 'lapsed',
    reason: expect.stringContaining('backup'),
  });
  expect((await second.ask(key, 'POST', `${plan}/claims`, { seconds: 60 })).status).toBe(409);
  const [replaced] = readdirSync(data).filter((name) => name.startsWith('restow-replaced-'));
  expect(readdirSync(join(data, replaced))).toContain('restow.sqlite');
});

test('a file that is no backup replaces nothing', async () => {
  const [data, file] = [fresh(), join(fresh(), 'notes')];
  openDatabase(data).close();
  for (const content of ['', 'notes, and no database']) {
    writeFileSync(file, content);
    expect(await restow('restore', file, '--data', data)).toMatchObject({
      code: 1,
      err: expect.stringContaining('not a database'),
    });
  }
  expect(readdirSync(data).sort()).toEqual(['.gitignore', 'restow.sqlite', 'server.lock']);
});

test('only a stated retention replaces the one that the database remembers', async () => {
  const data = fresh();
  const days = [];
  for (const RETENTION of [undefined, 'full audit=forever', undefined, ' ', 'jobs=7', 'compact']) {
    const { settings, close } = await serve(data, { RETENTION });
    days.push([settings.retention.audit, settings.retention.cache]);
    await close();
  }
  const kept = [Infinity, 90];
  expect(days).toEqual([[400, 3], kept, kept, kept, [400, 90], [400, 3]]);
});

test("a deleted tenant's names leave the file", async () => {
  const data = join(fresh(), 'new');
  mkdirSync(data);
  const server = await serve(data);
  const key = await server.createAdminKey('team');
  await server.ask(key, 'PUT', 'deployments/secret-project/snapshot', snapshot);
  expect((await server.ask(key, 'DELETE', 'tenants/team')).status).toBe(204);
  await server.close();
  expect(readFileSync(join(data, 'restow.sqlite')).includes('secret-project')).toBe(false);
});

test('the printed statements withdraw keys and policies', async () => {
  const data = fresh();
  const first = await serve(data);
  const old = await first.createAdminKey('team');
  await first.ask(old, 'PUT', 'deployments/shop/snapshot', snapshot);
  await first.ask(old, 'PUT', 'deployments/shop/approval-policy', { automatic: true });
  const sqlite = openDatabase(data);
  sqlite.exec((await restow('restore', '--print-sql')).out);
  sqlite.close();
  expect((await first.ask(old, 'GET', 'me')).status).toBe(401);
  const key = await first.createAdminKey('team');
  expect((await first.ask(key, 'GET', 'deployments/shop/approval-policy')).automatic).toBe(false);
});

test('deleted rows leave the write-ahead log of a database that stays open', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const data = fresh();
  const { db, close } = await openStorage({ data });
  const holders = () => readdirSync(data).filter((name) => readFileSync(join(data, name)).includes('canary'));
  await db.exec("CREATE TABLE notes (text); INSERT INTO notes VALUES ('canary'); DELETE FROM notes");
  expect(holders()).toEqual(['restow.sqlite-wal']);
  vi.advanceTimersByTime(30_000);
  expect(holders()).toEqual([]);
  close();
});

test('a server starts although it cannot recover its jobs', async () => {
  const data = fresh();
  const sqlite = openDatabase(data);
  // As on a full disk, the write fails.
  sqlite.exec('ALTER TABLE jobs RENAME lease_until TO missing');
  sqlite.close();
  expect((await fetch(`${(await serve(data)).url}/healthz`)).status).toBe(200);
});

test('git ignores the key file, which is replaced if unknown and not advised if revoked', async () => {
  const repository = fresh();
  const file = join(repository, 'restow-data', 'admin-key-db');
  const start = async (server: Awaited<ReturnType<typeof serve>>) => {
    const keys = { create: () => server.createAdminKey('local'), statusOf: server.keyStatus };
    return provideOwnKey(file, server.url, keys, false);
  };
  await start(await serve(fresh()));
  execFileSync('git', ['init', '-q'], { cwd: repository });
  expect(execFileSync('git', ['status', '--porcelain'], { cwd: repository, encoding: 'utf8' })).toBe('');

  const other = await serve(fresh());
  expect(await start(other)).toContain('export RESTOW_API_KEY');
  const key = readFileSync(file, 'utf8');
  const admin = await other.createAdminKey('local');
  expect((await other.ask(admin, 'DELETE', `keys/key_${key.split('_')[1]}`)).status).toBeLessThan(300);
  expect(await start(other)).toMatch(/^[^$]*no longer valid[^$]*$/);
  expect(readFileSync(file, 'utf8')).toBe(key);
});
