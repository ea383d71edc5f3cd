import { counted } from '../../src/model/counted.ts';
import { collect } from '../cluster/collect.ts';
import { read } from '../cluster/source.ts';
import { finish } from '../execute/finish.ts';
import { reopen, uncordon } from '../execute/nodes/cordon.ts';
import { wayBack } from '../execute/plan/rollback.ts';
import { readFlags } from '../terminal/flags.ts';
import { colour } from '../terminal/terminal.ts';
import type { Command } from './command.ts';
import { EXECUTION_FLAGS, EXECUTION_HELP, execute, takenOver } from './executing.ts';

export const rollback: Command = {
  summary: 'Bring replicas back to the nodes where a run found them',
  help: `kubectl restow rollback [options]

Of a run that is not finished. The way back is planned on what there is now; what can't be undone is said.

${EXECUTION_HELP}`,
  flags: EXECUTION_FLAGS,
  async run(argv, terminal) {
    const { values } = readFlags(argv, EXECUTION_FLAGS);
    return execute(values, terminal, takenOver, async (run, tools) => {
      const { kube, lease, journal, gatekeeper } = tools;
      await run.finishSlot(true);
      const { commission, progress } = journal;
      await uncordon(
        kube,
        progress.run,
        commission.slots.flatMap((slot) => slot.emptied),
      );
      await reopen(kube, progress.unmarked ?? []);
      const { snapshot } = read(await collect(kube), commission.prices, 'the cluster');
      const back = await wayBack(commission, snapshot, (await gatekeeper.objection()) === undefined);
      for (const line of back.lost) terminal.say(`${colour('yellow', 'Not undone')}: ${line}`);
      await lease.hold();
      await journal.redirect(back.commission);
      await run.carryOut();
      await finish(tools);
      const moves = back.commission.slots.flatMap((slot) => slot.moves).length;
      terminal.say(`${colour('green', 'Undone')} with ${counted(moves, 'moves')}`);
    });
  },
};
