/** `restow serve` behind a real HAProxy on loopback. Its usual health check is HTTP/1.0 without a `Host` header. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freePort } from '../../scripts/dev-server.ts';
import { startTestServer } from './test-server.ts';

/** Runs HAProxy until the test ends. @returns its URL, and the result of its first health check */
async function haproxy(upstream: string) {
  const folder = mkdtempSync(join(tmpdir(), 'restow-haproxy-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const address = `127.0.0.1:${await freePort()}`;
  const file = join(folder, 'haproxy.cfg');
  writeFileSync(
    file,
    `global
      maxconn 100
    defaults
      mode http
      timeout connect 5s
      timeout client 1h
      timeout server 1h
    listen restow
      bind ${address}
      option httpchk GET /readyz
      option log-health-checks
      server one ${new URL(upstream).host} check inter 20s fastinter 100ms
`,
  );
  const child = spawn('haproxy', ['-db', '-f', file], { env: { PATH: `${process.env['PATH']}:/usr/sbin` } });
  let log = '';
  child.stderr.on('data', (chunk) => {
    log += chunk;
  });
  await once(child, 'spawn');
  onTestFinished(() => void child.kill('SIGKILL'));
  await vi.waitFor(() => expect(log).toMatch(/Health check .*\n/), 30_000);
  return { url: `http://${address}`, log };
}

test("HAProxy's health check passes, and callers reach the server", async () => {
  const server = await startTestServer();
  onTestFinished(server.stop);
  const { url, log } = await haproxy(server.url);
  expect(log).toMatch(/Health check for server restow\/one succeeded.*code: 200/);
  const headers = { Authorization: `Bearer ${await server.createKey()}` };
  expect((await fetch(`${url}/v1/me`, { headers })).status).toBe(200);
});

test('without keys, a request without Host gets the health checks, but not the API', async () => {
  const server = await startTestServer({ KEYS: 'off' });
  onTestFinished(server.stop);
  const statusOf = async (path: string) => {
    const socket = connect(Number(new URL(server.url).port), '127.0.0.1');
    socket.write(`GET ${path} HTTP/1.0\r\n\r\n`);
    return (await text(socket)).split(' ')[1];
  };
  expect(await Promise.all(['/healthz', '/readyz', '/v1/me'].map(statusOf))).toEqual(['200', '200', '403']);
});
