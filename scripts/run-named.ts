/** `npm run bench -- NAME [ARGS]` and `npm run suite -- NAME [ARGS]`: runs a benchmark or a test suite by its name. */
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

const root = join(import.meta.dirname, '..');
const [kind, name, ...args] = process.argv.slice(2);
const { scripts }: { scripts: Record<string, string> } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
);
const prefix = kind === 'bench' ? 'bench:' : 'test:';

/** Commands by name. An npm script wins over a file, because it may pass flags. */
const commands = new Map<string, string[]>([
  ...globSync(kind === 'bench' ? 'bench/*.ts' : 'test/*/run.ts', { cwd: root })
    .filter((file) => kind !== 'bench' || readFileSync(join(root, file), 'utf8').includes('npm run bench'))
    .map((file): [string, string[]] => [
      basename(kind === 'bench' ? file : dirname(file), '.ts'),
      ['node', file],
    ]),
  ...Object.entries(scripts)
    .filter(([script]) => script.startsWith(prefix))
    .map(([script, command]): [string, string[]] => [script.slice(prefix.length), command.split(' ')]),
]);

const [program, ...words] = commands.get(name) ?? [];
if (program === undefined) {
  console.error(`Usage: npm run ${kind} -- NAME [ARGS]\nNames: ${[...commands.keys()].sort().join(', ')}`);
  process.exitCode = 2;
} else
  process.exitCode = spawnSync(program, [...words, ...args], { cwd: root, stdio: 'inherit' }).status ?? 1;
