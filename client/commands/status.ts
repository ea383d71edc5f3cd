import { agentStatus, statusText } from '../agent/status.ts';
import { isAgentPaused } from '../agent/stop-switch.ts';
import { throwUnless } from '../cluster/api-error.ts';
import { sayCluster } from '../cluster/connect.ts';
import { CONNECTION_FLAGS } from '../cluster/flags.ts';
import { Kube } from '../cluster/kube.ts';
import { listAll } from '../cluster/resources.ts';
import { Journal } from '../execute/journal/journal.ts';
import { Lease } from '../execute/journal/lease.ts';
import { shieldedNodes } from '../execute/nodes/shield.ts';
import { leftBehind, leftBehindLines } from '../execute/status/left-behind.ts';
import { reportOf, reportText, shieldLine } from '../execute/status/report.ts';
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
    const isPaused = await isAgentPaused(kube);
    const agentText =
      (isPaused ? 'The agent is paused until kubectl restow resume\n' : '') +
      (agent ? `\n${statusText(agent, kube.now)}` : 'No agent has reported in this cluster\n');
    const shielded = (await shieldedNodes(kube).catch(throwUnless(403))) ?? [];
    const more = {
      ...(shielded.length > 0 && { shielded }),
      ...(isPaused && { isAgentPaused: true }),
      ...(agent && { agent }),
    };
    const moreText =
      shielded.length > 0 ? `${await shieldLine(kube, shielded, journal)}\n${agentText}` : agentText;
    if (journal === undefined) {
      terminal.out(format(more, () => `No run in progress\n${moreText}`));
      return 0;
    }
    const isWorkedOn = await Lease.isTaken(kube);
    const pods = journal.progress.stage && (await listAll(kube, 'Pod'));
    const report = reportOf(journal, isWorkedOn, pods);
    const found = await leftBehind({ kube, journal, say: terminal.say }).catch(throwUnless(403));
    // An active client looks after its copies.
    const { uncontrolledCopies: _, ...lasting } = found ?? {};
    const left = isWorkedOn ? lasting : { ...found };
    const warnings = leftBehindLines(left)
      .map((line) => `${line}\n`)
      .join('');
    terminal.out(
      format(
        { ...report, ...left, ...more },
        () => reportText(report, kube.now, values) + warnings + moreText,
      ),
    );
    return 0;
  },
};
