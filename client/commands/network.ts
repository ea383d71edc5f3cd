import { EMULATE_FLAGS, MEASURE_FLAGS, PROBE_FLAGS } from '../network/flags.ts';
import { flagHelp, UsageError } from '../terminal/flags.ts';
import type { Command } from './command.ts';

export const network: Command = {
  summary: 'Measure or emulate delay and bandwidth between nodes',
  help: `kubectl restow network measure|probe|emulate|status|clear [options]

measure: collect a file for --network from the probes
${flagHelp(MEASURE_FLAGS)}

probe: run a probe. Probes and collectors share the secret in RESTOW_PROBE_TOKEN
${flagHelp(PROBE_FLAGS)}

emulate FILE: delay and limit this host's outgoing traffic. Needs Linux, tc and CAP_NET_ADMIN
${flagHelp(EMULATE_FLAGS)}

status --interface NAME: show the emulation
clear --interface NAME: end it and restore the interface`,
  flags: { ...MEASURE_FLAGS, ...PROBE_FLAGS, ...EMULATE_FLAGS },
  // Loaded on demand: a probe runs on every node, and needs no Kubernetes client.
  async run([action, ...argv], terminal) {
    if (action === 'probe') return (await import('../network/probe/command.ts')).probe(argv, terminal);
    if (action === 'measure') return (await import('../network/measure/command.ts')).measure(argv, terminal);
    if (action === 'emulate' || action === 'status' || action === 'clear')
      return (await import('../network/emulate/command.ts'))[action](argv, terminal);
    throw new UsageError(
      `expected measure, probe, emulate, status or clear${action ? `, not ${action}` : ''}`,
    );
  },
};
