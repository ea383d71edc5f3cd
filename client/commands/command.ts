import { ReadError } from '../../src/input/read-error.ts';
import { ApiError } from '../cluster/api-error.ts';
import { Failure } from '../terminal/failure.ts';
import { UsageError } from '../terminal/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** `doctor` does not know the two optional roles, because most users need neither. */
const PERMISSIONS_HINT =
  '`kubectl restow doctor` lists the missing permissions. `--emptied karpenter` also needs `install --delete-nodes`, and `--open karpenter` needs `install --open-nodes`.';

export type ExitCode = 0 | 1 | 2 | 3;

/** A command of `kubectl restow`. */
export interface Command {
  /** One line for the list of commands. */
  readonly summary: string;
  /** All that `--help` prints. */
  readonly help: string;
  /** What `-h` prints, where `help` is long. */
  readonly shortHelp?: string;
  /** Flags that shells complete. */
  readonly flags: Readonly<Record<string, { readonly type: 'string' | 'boolean'; readonly short?: string }>>;
  /**
   * @returns the exit code: 0 for success, 1 for a violated rule or a paused run, 3 for `--detailed-exitcode`
   * @throws UsageError, Failure or ApiError, which are printed without a stack
   */
  run(argv: readonly string[], terminal: Terminal): Promise<0 | 1 | 3>;
}

/** The help names the command as it was called. kubectl starts its plugin as `kubectl-restow`. */
function helpOf({ help, shortHelp = help }: Command, isShort: boolean): string {
  const text = isShort ? shortHelp : help;
  return /kubectl-restow(\.\w+)?$/.test(process.argv[1] ?? '')
    ? text
    : text.replaceAll('kubectl restow', 'restow');
}

/** Runs a command, and prints expected errors without a stack trace. @returns the exit code */
export async function runCommand(
  name: string,
  command: Command,
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  if (argv.includes('--help') || argv.includes('-h')) {
    terminal.out(`${helpOf(command, !argv.includes('--help'))}\n`);
    return 0;
  }
  try {
    return await command.run(argv, terminal);
  } catch (error) {
    if (error instanceof Failure || error instanceof ReadError) {
      terminal.say(`error: ${error.message}`);
      return error instanceof Failure ? error.exitCode : 2;
    }
    if (error instanceof ApiError) {
      const more = error.status === 403 ? `\n${PERMISSIONS_HINT}` : '';
      terminal.say(`error: ${error.message}${more}`);
      return 1;
    }
    // Node's errors about files have a code and a usable message.
    if (!(error instanceof UsageError) && !(error instanceof Error && 'code' in error)) throw error;
    terminal.say(`error: ${error.message}\nSee 'restow ${name} --help'.`);
    return 2;
  }
}

/** The result of a command that ran in memory. */
export interface Printed {
  exitCode: 0 | 1 | 2;
  stdout: string;
  stderr: string;
}

export function print({ exitCode, stdout, stderr }: Printed, terminal: Terminal): 0 {
  if (exitCode !== 0) throw new Failure(stderr.trimEnd(), exitCode);
  terminal.out(stdout);
  if (stderr !== '') terminal.say(stderr.trimEnd());
  return 0;
}
