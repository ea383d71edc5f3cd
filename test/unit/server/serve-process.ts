import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

/** RESTOW_BIN selects an installed package in place of the checkout. */
export const BIN =
  process.env['RESTOW_BIN'] ?? join(import.meta.dirname, '../../../client/kubectl-restow.ts');

interface ServeOptions {
  port: number;
  state: string;
  /** The command of another checkout. */
  bin?: string;
  flags?: string[];
  /** Keys are off, unless this sets `KEYS`. An empty value gives the default. */
  env?: Record<string, string>;
  onLog?(line: string): void;
}

/** `restow serve` as a child process that can be killed and restarted on the same data. @param flags replace `--data` */
export async function startServeProcess({
  port,
  state,
  flags = ['--data', state],
  bin = BIN,
  env = {},
  onLog,
}: ServeOptions) {
  let pid: number | undefined;
  async function launch() {
    const child = spawn(process.execPath, [bin, 'serve', '--port', String(port), ...flags], {
      env: Object.assign({}, process.env, { KEYS: 'off' }, env),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const output of [child.stdout, child.stderr])
      createInterface(output).on('line', (line) => onLog?.(line));
    pid = child.pid;
    const kill = () => child.kill('SIGKILL');
    process.once('exit', kill);
    const exited = once(child, 'close').then(() => process.off('exit', kill));
    let log = '';
    await new Promise<void>((resolve, reject) => {
      child.stderr.on('data', (text) => {
        log += text;
        if (log.includes('listening')) resolve();
      });
      exited.then(() => reject(new Error(log)));
    });
    return async (signal: NodeJS.Signals) => {
      child.kill(signal);
      await exited;
    };
  }
  let end = await launch();
  return {
    url: `http://127.0.0.1:${port}`,
    pid: () => pid,
    stop: () => end('SIGTERM'),
    async crash(signal: NodeJS.Signals = 'SIGKILL') {
      await end(signal);
      end = await launch();
    },
  };
}
