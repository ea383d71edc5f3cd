import { TERMS_FLAGS, TERMS_HELP } from '../between/run-policy.ts';
import { endRun } from '../execute/end-run.ts';
import { Journal } from '../execute/journal/journal.ts';
import { readFlags } from '../terminal/flags.ts';
import type { Command } from './command.ts';
import { CONSENT_FLAGS, consented } from './consent.ts';
import { EXECUTION_FLAGS, EXECUTION_HELP, execute } from './executing.ts';

const FLAGS = { ...EXECUTION_FLAGS, ...TERMS_FLAGS, ...CONSENT_FLAGS } as const;

export const resume: Command = {
  summary: 'Go on with a run that paused, or whose client died',
  help: `kubectl restow resume [options]

What was under way is finished first. What apply was told about windows, health and emptied nodes still holds, but for what you say now.

  -y, --yes            run the commands that the run has for this, without asking
${TERMS_HELP}
${EXECUTION_HELP}`,
  flags: FLAGS,
  async run(argv, terminal) {
    const { values } = readFlags(argv, FLAGS);
    return execute(values, terminal, consented(values, terminal), async (run, tools) => {
      await Journal.wish(tools.kube, '');
      await run.carryOut();
      await endRun(tools);
    });
  },
};
