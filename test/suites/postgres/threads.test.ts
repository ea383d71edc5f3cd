import { gzipSync } from 'node:zlib';
import pg from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import snapshot from '../../../examples/hand/snapshot.json' with { type: 'json' };
import { startServer } from '../../../server/server.ts';
import { createDatabase } from './instance.ts';

test("a request thread writes through the main thread's connections", async () => {
  const database = await createDatabase();
  const env = { KEYS: 'off' };
  const server = await startServer({
    host: '127.0.0.1',
    port: 0,
    data: '',
    database,
    threads: 1,
    env,
    log: () => {},
  });
  onTestFinished(server.close);
  // The main thread is that of this test. Other threads have their own driver.
  const { query } = pg.Client.prototype;
  const sent: string[] = [];
  pg.Client.prototype.query = function (this: pg.Client, ...args: [{ text?: string }]) {
    sent.push(`${args[0].text}`);
    return Reflect.apply(query, this, args);
  } as typeof query;
  onTestFinished(() => void Object.assign(pg.Client.prototype, { query }));

  const body = gzipSync(JSON.stringify(snapshot) + ' '.repeat(2 ** 20));
  const send = async (method: string, path: string, headers = {}): Promise<number> =>
    (await fetch(server.url + path, { method, body, headers })).status;
  const uploads = await Promise.all([1, 2].map(() => send('PUT', '/v1/deployments/shop/snapshot')));
  expect(uploads.sort()).toEqual([200, 201]);
  expect(await send('POST', '/v1/jobs', { 'Idempotency-Key': 'a' })).toBe(202);
  expect(sent.filter((text) => text.startsWith('insert into "deployment_snapshots"'))).toHaveLength(1);
});
