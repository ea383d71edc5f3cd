import { sayCluster } from '../cluster/connect.ts';
import { CLUSTER_FLAGS, CLUSTER_HELP, conversionOf } from '../cluster/flags.ts';
import { Kube } from '../cluster/kube.ts';
import { pricesOf } from '../cluster/prices.ts';
import { loadCluster } from '../cluster/source.ts';
import { diagnose } from '../doctor/diagnose.ts';
import { examine } from '../doctor/examine.ts';
import { findingsTable } from '../doctor/findings-table.ts';
import { CONFIG_FLAGS, withConfiguredPrices } from '../input/settings-file.ts';
import { flagHelp, readFlags } from '../terminal/flags.ts';
import { formatOf, OUTPUT_FLAGS, OUTPUT_HELP } from '../terminal/format.ts';
import type { Command } from './command.ts';

const FLAGS = { ...CONFIG_FLAGS, ...CLUSTER_FLAGS, ...OUTPUT_FLAGS } as const;

export const doctor: Command = {
  summary: 'Find what would block a plan, and how to fix it',
  help: `kubectl restow doctor [options]

Checks permissions, the Kubernetes version, the installation, pinned pods and other controllers. Changes nothing.
Exit code 1 when no plan can be made or applied.

${flagHelp(CONFIG_FLAGS)}
${CLUSTER_HELP}
${OUTPUT_HELP}`,
  flags: FLAGS,
  async run(argv, terminal) {
    const values = withConfiguredPrices(readFlags(argv, FLAGS).values);
    const format = formatOf(values);
    const kube = values.objects === undefined ? new Kube(values) : undefined;
    if (kube) sayCluster(kube, terminal);
    const { server, cluster } = kube
      ? await examine(kube, { ...conversionOf(values), ...(await pricesOf(values)) })
      : { server: undefined, cluster: await loadCluster(values) };
    const findings = diagnose(server, cluster);
    terminal.out(format({ findings }, () => findingsTable(findings)));
    return findings.some(({ severity }) => severity === 'error') ? 1 : 0;
  },
};
