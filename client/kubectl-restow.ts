#!/usr/bin/env node
/** `kubectl restow`: kubectl runs what is called so on the PATH. */
import { run } from './run.ts';
import { TERMINAL } from './terminal/terminal.ts';

// `restow plan | head` closes the pipe early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});

process.exitCode = await run(process.argv.slice(2), TERMINAL);
