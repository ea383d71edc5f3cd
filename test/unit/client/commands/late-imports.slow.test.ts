import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '../../../..');
/** Prints the URL of each module that the process loads. */
const TRACE = `import { registerHooks } from 'node:module';
registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) });`;

test('planning a file loads no Kubernetes client', () => {
  const plan = ['plan', 'examples/gpu/dump.json', '--strategy', 'heuristic', '--steps', 'none'];
  const argv = [
    '--import',
    `data:text/javascript,${encodeURIComponent(TRACE)}`,
    'client/kubectl-restow.ts',
    ...plan,
  ];
  const lines = execFileSync(process.execPath, argv, { cwd: ROOT, encoding: 'utf8', stdio: 'pipe' }).split(
    '\n',
  );
  expect(lines).toContainEqual(expect.stringMatching(/client\/commands\/plan\.ts$/));
  expect(lines.filter((line) => /@kubernetes\/client-node|client\/cluster\/kube\.ts/.test(line))).toEqual([]);
});
