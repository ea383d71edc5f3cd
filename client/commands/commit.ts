import { endRun } from '../execute/end-run.ts';
import { Failure } from '../terminal/failure.ts';
import { readFlags } from '../terminal/flags.ts';
import type { Command } from './command.ts';
import { CONSENT_FLAGS, consented } from './consent.ts';
import { EXECUTION_FLAGS, EXECUTION_HELP, execute } from './executing.ts';

const FLAGS = { ...EXECUTION_FLAGS, ...CONSENT_FLAGS, emptied: { type: 'string' } } as const;

export const commit: Command = {
  summary: 'Keep what a run has done, and give emptied nodes back',
  help: `kubectl restow commit [options]

Ends a run that was begun with --commit and whose slots are all done. Then there is no way back any more.

  --emptied WHO        who takes emptied nodes away, in place of what apply was told
  -y, --yes            run the command for emptied nodes that the run has, without asking
${EXECUTION_HELP}`,
  flags: FLAGS,
  async run(argv, terminal) {
    const { values } = readFlags(argv, FLAGS);
    return execute(values, terminal, consented(values, terminal), async (_, tools) => {
      const { progress, commission } = tools.journal;
      if (progress.isBack || progress.stage !== undefined || progress.slot < commission.slots.length)
        throw new Failure(
          `${progress.slot} of ${commission.slots.length} slots are done: resume comes first`,
        );
      if (!progress.isCommitted) await tools.journal.write({ isCommitted: true });
      await endRun(tools);
    });
  },
};
