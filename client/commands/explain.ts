import { REASONS_FLAGS } from '../input/request-arguments.ts';
import { flagHelp } from '../terminal/flags.ts';
import type { Command } from './command.ts';
import { plan } from './plan.ts';

export const explain: Command = {
  summary: 'Explain why nodes are kept and workloads stay',
  help: `kubectl restow explain [FILE...] [options]

The same as \`restow plan --explain\`. It takes all options of that command, including:

${flagHelp(REASONS_FLAGS)}`,
  flags: plan.flags,
  run: (argv, terminal) => plan.run(['--explain', ...argv], terminal),
};
