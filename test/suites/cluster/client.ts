import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';

const ROOT = join(import.meta.dirname, '../../..');
/** The bundled client, built once. From its sources it takes five times as long to start. */
export const PROGRAM = bundled();

/** A client that runs longer than this is killed, and its output is shown. */
const LIMIT_MS = 300_000;

/** Flags and values for every `apply` that does not give its own. */
export const APPLY_FLAGS = new Map<string, string>();

/** The scenarios choose their move method. Without `--adopt` they test `scale`, and with this word the default. */
export const DEFAULT_METHOD = '--default-method';
const MOVING_COMMANDS = ['apply', 'drain', 'resume', 'rollback'];

function withMethod(args: readonly string[], program: readonly string[]): string[] {
  const isStated = args.includes('--adopt') || args.includes(DEFAULT_METHOD);
  const scales = program.includes(PROGRAM) && MOVING_COMMANDS.includes(args[0]) && !isStated;
  return [...args.filter((arg) => arg !== DEFAULT_METHOD), ...(scales ? ['--scale'] : [])];
}

export interface Ended {
  /** Null when it was killed. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** `kubectl restow` as a process of its own, which can be killed. @param program Node's arguments that start it */
export function startClient(
  kubeconfig: string,
  args: readonly string[],
  limit = LIMIT_MS,
  program: readonly string[] = [PROGRAM],
): { process: ChildProcess; ended: Promise<Ended> } {
  const added = [...APPLY_FLAGS].filter(([flag]) => args[0] === 'apply' && !args.includes(flag));
  const child = spawn(process.execPath, [...program, ...withMethod(args, program), ...added.flat()], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: {
      ...process.env,
      KUBECONFIG: kubeconfig,
      NODE_COMPILE_CACHE: join(dirname(PROGRAM), '../compiled'),
    },
  });
  const kill = () => child.kill('SIGKILL');
  process.once('exit', kill);
  const timer = setTimeout(kill, limit);
  const code = new Promise<number | null>((resolve) => child.once('close', resolve));
  const ended = Promise.all([code, text(child.stdout), text(child.stderr)]).then(([code, stdout, stderr]) => {
    process.off('exit', kill);
    clearTimeout(timer);
    return { code, stdout, stderr };
  });
  return { process: child, ended };
}

/** @throws if the exit code is not 0 */
export async function runClient(kubeconfig: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await startClient(kubeconfig, args).ended;
  if (code === 0) return stdout;
  throw new Error(
    `kubectl restow ${args.join(' ')} ended with ${code}\n${`${stdout}${stderr}`.slice(-4000)}`,
  );
}

/** The same client with no room in its journal, so that the plan and the batches of a small scene go into parts. */
export function programWithParts(): string {
  const folder = join(dirname(PROGRAM), '../with-parts');
  const limit = /(?<=INLINE_VALUE_LENGTH = )[^;]+/;
  cpSync(dirname(PROGRAM), folder, { recursive: true });
  const file = globSync(join(folder, '*.mjs')).find((each) => limit.test(readFileSync(each, 'utf8')));
  if (file === undefined) throw new Error('the bundle lacks the limit of a value in the journal');
  writeFileSync(file, readFileSync(file, 'utf8').replace(limit, '0'));
  return join(folder, 'kubectl-restow.mjs');
}

function bundled(): string {
  const folder = mkdtempSync(join(tmpdir(), 'restow-client-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  execFileSync(process.execPath, [join(ROOT, 'scripts/bundle-client.ts'), join(folder, 'client')], {
    stdio: 'inherit',
  });
  return join(folder, 'client/kubectl-restow.mjs');
}
