import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startServer } from '../../server/server.ts';

// The folders that `restow serve` left when it was killed, and its last responses. Never regenerate them.
test.each([
  ['cbf18b4', 'serve-data'],
  ['8dbd2fcd', 'serve-data-3'],
  ['cc1f0621', 'serve-data-4'],
])('the data folder of %s gives the same responses, and its open plan can be approved', async (_, folder) => {
  const read = (file: string) => readFileSync(join(import.meta.dirname, folder, file));
  const released: { at: string; key: string; responses: Record<string, object> } = JSON.parse(
    read('responses.json').toString(),
  );
  const data = mkdtempSync(join(tmpdir(), 'restow-released-'));
  for (const file of ['restow.sqlite', 'restow.sqlite-wal'])
    writeFileSync(join(data, file), gunzipSync(read(`${file}.gz`)));
  // Retention and the age of plans depend on the date.
  vi.useFakeTimers({ toFake: ['Date'], now: new Date(released.at) });
  const server = await startServer({
    host: '127.0.0.1',
    port: 0,
    data,
    threads: 1,
    env: { KEYS: 'on' },
    log: () => {},
  });
  onTestFinished(async () => {
    await server.close();
    vi.useRealTimers();
    rmSync(data, { recursive: true });
  });
  const headers = { Authorization: `Bearer ${released.key}`, 'Content-Type': 'application/json' };
  for (const [path, body] of Object.entries(released.responses))
    expect(await (await fetch(server.url + path, { headers })).json(), path).toMatchObject(body);
  const open = Object.keys(released.responses).find((path) => path.includes('/boutique/plans/'));
  const approved = await fetch(`${server.url}${open}/approve`, { method: 'POST', headers, body: '{}' });
  expect(await approved.json()).toMatchObject({ state: 'approved' });
});
