import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

/** RESTOW_BIN selects an installed package in place of the checkout. */
const BIN = process.env['RESTOW_BIN'] ?? join(import.meta.dirname, '../../client/kubectl-restow.ts');

/** `restow serve` as a child process that can be killed and restarted on the same data. */
export async function startServeProcess({ port, state }: { port: number; state: string }) {
  let pid: number | undefined;
  async function launch() {
    const child = spawn(process.execPath, [BIN, 'serve', '--port', String(port), '--data', state], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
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
    async crash() {
      await end('SIGKILL');
      end = await launch();
    },
  };
}
