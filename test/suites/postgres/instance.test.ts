import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { isFree } from '../../../scripts/dev-server.ts';

test.each([
  ['fails', 'throw new Error()'],
  ['is killed', "process.kill(process.pid, 'SIGKILL')"],
])('a server stops when its process %s', async (_, end) => {
  const script = `import { startPostgres } from './test/suites/postgres/instance.ts';
    process.stdout.write((await startPostgres()).url, () => { ${end} });`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script]);
  const [url] = await once(child.stdout, 'data');
  await expect.poll(() => isFree(Number(new URL(String(url)).port)), { timeout: 60_000 }).toBe(true);
});
