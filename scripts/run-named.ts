/** `npm run bench -- NAME [ARGS]` and `npm run suite -- NAME [ARGS]`: runs a benchmark or a test suite by its name. */
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { NODE_FLAGS } from './v8-flags.ts';

const root = join(import.meta.dirname, '..');
const [kind, name, ...args] = process.argv.slice(2);
const { scripts }: { scripts: Record<string, string> } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
);
const prefix = kind === 'bench' ? 'bench:' : 'test:';
/** A benchmark measures Node as users run it. */
const flags = kind === 'bench' ? [] : NODE_FLAGS;

const PROGRAMS: Record<string, string[]> = {
  bench: ['bench/*.ts', 'bench/*/main.ts'],
  suite: ['test/suites/*/run.ts', 'test/suites/sdk/*/run.ts'],
};

/** A program that has a folder takes the folder's name. */
const nameOf = (file: string): string => basename(dirname(file) === 'bench' ? file : dirname(file), '.ts');

/** Commands by name. An npm script wins over a file, because it may pass flags. */
const commands = new Map<string, string[]>([
  ...globSync(PROGRAMS[kind], { cwd: root }).map((file): [string, string[]] => [
    nameOf(file),
    ['node', ...flags, file],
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
