import { execFile, execFileSync, spawn } from 'node:child_process';
import { chownSync, globSync, mkdtempSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { freePort } from '../../../scripts/dev-server.ts';

export const PASSWORD = 'never-in-a-log';

export interface Instance {
  url: string;
  /** Stops it as a crash would, and starts it again. */
  crash(): Promise<void>;
  /** Restarts it as a read-only standby. */
  demote(): Promise<void>;
}

/** A program of Debian's PostgreSQL, or else one on the PATH. */
export function program(name: string): string {
  return join(globSync('/usr/lib/postgresql/*/bin').sort().at(-1) ?? '', name);
}

/**
 * Stops a server and deletes its folder when this process ends. A killed process runs no exit handler, and neither does
 * a worker of Vitest, so a shell also waits for the end of a pipe from this process.
 */
function removeAtEnd(options: { cwd: string }): void {
  const remove = '"$0" stop -m immediate; rm -rf "$1"';
  const names = [program('pg_ctl'), options.cwd];
  const watcher = spawn('sh', ['-c', `read -r line; ${remove}`, ...names], {
    ...options,
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  watcher.unref();
  (watcher.stdin as Socket).unref();
  process.once('exit', () => execFileSync('sh', ['-c', remove, ...names], { ...options, stdio: 'ignore' }));
}

/**
 * A PostgreSQL server on a free loopback port, until this process ends.
 * @param isDurable whether commits wait for the disk
 */
export async function startPostgres(isDurable = false, flags = ''): Promise<Instance> {
  const folder = mkdtempSync(join(tmpdir(), 'restow-postgres-'));
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;
  if (user) chownSync(folder, user.uid, user.gid);
  const options = { ...user, cwd: folder, env: { ...process.env, PGDATA: join(folder, 'data') } };
  removeAtEnd(options);
  const run = (name: string, ...args: string[]) => promisify(execFile)(program(name), args, options);
  writeFileSync(join(folder, 'password'), PASSWORD, { mode: 0o644 });
  await run(
    'initdb',
    '--no-sync',
    '--no-locale',
    '-E',
    'UTF8',
    '-U',
    'restow',
    '-A',
    'md5',
    '--pwfile',
    'password',
  );
  const port = await freePort();
  const settings = `-h 127.0.0.1 -p ${port} -k '' -c fsync=${isDurable} ${flags}`;
  const control = (action: string) => run('pg_ctl', action, '-m', 'immediate', '-l', 'log', '-o', settings);
  await control('start');
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
  return {
    url: `postgres://restow:${PASSWORD}@127.0.0.1:${port}/postgres`,
    crash: async () => void (await control('restart')),
    async demote() {
      writeFileSync(join(folder, 'data/standby.signal'), '');
      await control('restart');
    },
  };
}

/** @returns the URL of a new, empty database on a server */
export async function createDatabase(server = process.env['RESTOW_TEST_POSTGRES'] ?? ''): Promise<string> {
  const name = `test_${crypto.randomUUID().replaceAll('-', '')}`;
  const client = new pg.Client(server);
  await client.connect();
  await client.query(`CREATE DATABASE ${name}`).finally(() => client.end());
  return new URL(name, server).href;
}
