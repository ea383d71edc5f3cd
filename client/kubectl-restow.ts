#!/usr/bin/env node
/** The entry point of `kubectl restow`. kubectl finds a plugin on the PATH by this name. */
import { runCommand } from './commands/command.ts';
import { network } from './network/command.ts';
import { sanitized } from './terminal/sanitize.ts';
import { TERMINAL } from './terminal/terminal.ts';

// `restow plan | head` closes the pipe early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});

async function main(argv: readonly string[]): Promise<number> {
  // Probes run on every node, so they do not load the other commands.
  if (argv[0] === 'network') return runCommand('network', network, argv.slice(1), sanitized(TERMINAL));
  return (await import('./run.ts')).run(argv, TERMINAL);
}

// A top-level await would deadlock bundled chunks that import this one. A command that never settles has failed.
process.exitCode = 1;
void main(process.argv.slice(2)).then((exitCode) => {
  process.exitCode = exitCode;
});
