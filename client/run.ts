import { CommanderError, Command as Program } from 'commander';
import manifest from '../package.json' with { type: 'json' };
import { contextNames } from './cluster/kube.ts';
import { type ExitCode, runCommand } from './commands/command.ts';
import { complete } from './commands/complete.ts';
import { COMMAND_GROUPS, COMMANDS } from './commands/index.ts';
import { sanitized } from './terminal/sanitize.ts';
import type { Terminal } from './terminal/terminal.ts';

const EPILOGUE = `
Examples:
  restow plan                    what the current cluster could save
  restow plan dump.json          the same for a saved dump
  restow plan --out plan.json    save the plan
  restow apply plan.json         move the pods

Exit code: 0 success; 1 failure or a broken rule; 2 invalid arguments or input.`;

/** @returns the exit code */
export async function run(argv: readonly string[], output: Terminal): Promise<ExitCode> {
  const terminal = sanitized(output);
  if (argv[0] === '__complete') {
    terminal.out(complete(argv.slice(1), COMMANDS, contextNames));
    return 0;
  }
  let exitCode: ExitCode = 0;
  const program = new Program('restow')
    .description('Move running pods onto cheaper nodes. Also runs as `kubectl restow`.')
    .version(manifest.version)
    .enablePositionalOptions()
    .exitOverride()
    .showHelpAfterError("See 'restow --help'.")
    .addHelpText('after', EPILOGUE)
    .configureOutput({
      writeOut: terminal.out,
      writeErr: (text) => terminal.say(text.trimEnd().replace(/command '(.*)'/, 'command "$1"')),
    });
  for (const [group, commands] of Object.entries(COMMAND_GROUPS))
    for (const [name, command] of Object.entries(commands))
      program
        .command(name)
        .helpGroup(group)
        .summary(command.summary)
        .configureHelp({ formatHelp: () => `${command.help}\n` })
        .helpOption(false)
        // Each command parses its own flags, with `readFlags`.
        .allowUnknownOption()
        .allowExcessArguments()
        .action(async () => {
          exitCode = await runCommand(name, command, argv.slice(1), terminal);
        });
  try {
    await program.parseAsync(argv.length === 0 ? ['--help'] : argv, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return error.exitCode === 0 ? 0 : 2;
  }
  return exitCode;
}
