import { agentStatus, statusText } from '../agent/status.ts';
import { Kube } from '../cluster/kube.ts';
import { listAll } from '../cluster/resources.ts';
import { CONNECTION_FLAGS, sayCluster } from '../cluster/source.ts';
import { Journal } from '../execute/journal/journal.ts';
import { Lease } from '../execute/journal/lease.ts';
import { reportOf, reportText } from '../execute/status/report.ts';
import { readFlags } from '../terminal/flags.ts';
import { formatOf, OUTPUT_FLAGS, OUTPUT_HELP } from '../terminal/format.ts';
import type { Command } from './command.ts';

const FLAGS = { ...CONNECTION_FLAGS, ...OUTPUT_FLAGS } as const;

export const status: Command = {
  summary: 'Show the progress of the run, and why the agent acts or waits',
  help: `kubectl restow status [--kubeconfig FILE] [--context NAME] [options]

${OUTPUT_HELP}`,
  flags: FLAGS,
  async run(argv, terminal) {
    const { values } = readFlags(argv, FLAGS);
    const format = formatOf(values);
    const kube = new Kube(values);
    sayCluster(kube, terminal);
    const journal = await Journal.read(kube);
    const agent = await agentStatus(kube);
    const agentText = agent
      ? `\n${statusText(agent, Date.now())}`
      : 'No agent has reported in this cluster\n';
    if (journal === undefined) {
      terminal.out(format({ ...(agent && { agent }) }, () => `No run in progress\n${agentText}`));
      return 0;
    }
    const isWorkedOn = await Lease.isTaken(kube);
    const pods = journal.progress.stage && (await listAll(kube, 'Pod'));
    const report = reportOf(journal, isWorkedOn, pods);
    terminal.out(
      format({ ...report, ...(agent && { agent }) }, () => reportText(report, Date.now()) + agentText),
    );
    return 0;
  },
};
