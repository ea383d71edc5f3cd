import { sayCluster } from '../cluster/connect.ts';
import { CLUSTER_FLAGS, CLUSTER_HELP } from '../cluster/flags.ts';
import { loadCluster } from '../cluster/source.ts';
import { assumedBy } from '../cluster/state.ts';
import { hasOutstayed } from '../execute/objects/emptied-label.ts';
import { onePlan, planFrom } from '../input/plan-file.ts';
import { CONFIG_FLAGS, withConfiguredPrices } from '../input/settings-file.ts';
import { Failure } from '../terminal/failure.ts';
import { flagHelp, readFlags } from '../terminal/flags.ts';
import { formatOf, OUTPUT_FLAGS, OUTPUT_HELP } from '../terminal/format.ts';
import { verificationTable } from '../verify/verification-table.ts';
import { verify as compare } from '../verify/verify.ts';
import type { Command } from './command.ts';

const FLAGS = { ...CONFIG_FLAGS, ...CLUSTER_FLAGS, ...OUTPUT_FLAGS } as const;

export const verify: Command = {
  summary: 'Compare an applied plan with the current nodes and bill',
  help: `kubectl restow verify PLAN [options]

PLAN is the applied plan; - reads standard input. Pass the prices that it was made with.
Exit code 1 unless its emptied nodes are gone and the cluster costs no more than promised.

${flagHelp(CONFIG_FLAGS)}
${CLUSTER_HELP}
${OUTPUT_HELP}`,
  flags: FLAGS,
  async run(argv, terminal) {
    const { values, positionals } = readFlags(argv, FLAGS);
    const format = formatOf(values);
    const plan = planFrom(onePlan(positionals));
    const { snapshot, title, collected } = await loadCluster(
      { ...withConfiguredPrices(values), needsPods: true },
      assumedBy(plan),
    );
    if (title) sayCluster({ title }, terminal);
    const { currency = 'USD' } = snapshot;
    if (currency !== plan.cost.currency)
      throw new Failure(`the plan is in ${plan.cost.currency}, and the prices are in ${currency}`, 2);
    const outstayed = collected.all('Node').filter((node) => hasOutstayed(node));
    const answer = compare(
      plan,
      snapshot,
      outstayed.map(({ metadata }) => metadata?.name ?? ''),
    );
    terminal.out(format(answer, () => verificationTable(answer)));
    return answer.outcome === 'achieved' ? 0 : 1;
  },
};
