import { Kube } from '../cluster/kube.ts';
import { CONNECTION_FLAGS, sayCluster } from '../cluster/source.ts';
import { requireJournal } from '../execute/executing.ts';
import { Journal } from '../execute/journal/journal.ts';
import { readFlags } from '../terminal/flags.ts';
import type { Command } from './command.ts';

export const pause: Command = {
  summary: 'Pause the run after its current slot',
  help: 'kubectl restow pause [--kubeconfig FILE] [--context NAME]',
  flags: CONNECTION_FLAGS,
  async run(argv, terminal) {
    const kube = new Kube(readFlags(argv, CONNECTION_FLAGS).values);
    sayCluster(kube, terminal);
    await requireJournal(kube);
    await Journal.requestAction(kube, 'pause');
    terminal.say('The run will pause after its current slot');
    return 0;
  },
};
