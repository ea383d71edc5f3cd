import { randomBytes } from 'node:crypto';
import { counted } from '../../src/model/counted.ts';
import type { Plan } from '../../src/model/plan.ts';
import type { Violation } from '../../src/model/violation.ts';
import { TERMS_FLAGS, TERMS_HELP, termsOf } from '../between/run-policy.ts';
import type { Collected } from '../cluster/collect.ts';
import { Kube } from '../cluster/kube.ts';
import { readNetwork, withNetwork } from '../cluster/network.ts';
import { pricesFrom, readFile, type Seen, seen } from '../cluster/source.ts';
import { isAllowed } from '../doctor/rights.ts';
import { rehearsalText, rehearse } from '../execute/act/dry-run.ts';
import { Gatekeeper } from '../execute/act/gatekeeper.ts';
import { endRun } from '../execute/end-run.ts';
import { Journal } from '../execute/journal/journal.ts';
import { commissionOf } from '../execute/plan/commission.ts';
import { groupsOf } from '../execute/plan/group.ts';
import { brokenBy, lastingOptions } from '../execute/plan/slot-check.ts';
import { difference } from '../terminal/difference.ts';
import { Failure } from '../terminal/failure.ts';
import { readFlags, UsageError } from '../terminal/flags.ts';
import type { Command } from './command.ts';
import { requireYes } from './consent.ts';
import { EXECUTION_FLAGS, EXECUTION_HELP, execute } from './executing.ts';
import { onePlan, planFrom } from './plan-file.ts';

const FLAGS = {
  ...EXECUTION_FLAGS,
  ...TERMS_FLAGS,
  prices: { type: 'string' },
  network: { type: 'string' },
  yes: { type: 'boolean', short: 'y' },
  'dry-run': { type: 'string' },
} as const;

export const apply: Command = {
  summary: 'Carry out a plan, slot by slot',
  help: `kubectl restow apply PLAN [options]

PLAN is what \`kubectl restow plan -o json\` printed; - reads standard input. A plan that no longer fits the cluster is refused.
In each slot all new copies are Ready before any old one goes. What fails is taken back, and the run pauses.

  -y, --yes            do not ask
  --dry-run            check the plan against the cluster, and change nothing; with --dry-run=server the API server, too, checks what the
                       first slot would write: rights, webhooks, quotas, budgets
  --prices FILE, --network FILE  as the plan was made with
${TERMS_HELP}
${EXECUTION_HELP}`,
  flags: FLAGS,
  async run(argv, terminal) {
    // As kubectl has it: alone it is =client.
    const args = argv.map((arg) => (arg === '--dry-run' ? '--dry-run=client' : arg));
    const { values, positionals } = readFlags(args, FLAGS);
    const dryRun = values['dry-run'];
    if (dryRun !== undefined && !['client', 'server', 'none'].includes(dryRun))
      throw new UsageError(`--dry-run is client, server or none, not ${dryRun}`);
    const file = onePlan(positionals);
    const terms = termsOf(values);
    const plan = planFrom(file);
    const prices = pricesFrom(values.prices);
    const { kubeconfig, context } = values;
    // Prometheus is asked about health here, and not what nodes cost.
    const asked = { kubeconfig, context, prices: values.prices };
    const { snapshot: bare, collected, immovable } = await seen(asked);
    const network = values.network === undefined ? {} : readNetwork(readFile(values.network), values.network);
    const snapshot = withNetwork(bare, network);
    const broken = brokenBy(plan.slots, snapshot, lastingOptions(plan));
    if (broken.length > 0) throw misfit(broken, immovable);
    // Throws for what the last slot could not do as well as for the first.
    const kube = new Kube(values);
    const gatekeeper = await Gatekeeper.of(kube, values);
    const ungated = await gatekeeper.objection();
    const groups = (slots: Plan['slots']) =>
      groupsOf(
        slots.flatMap((slot) => slot.moves),
        '',
        collected,
        ungated,
      );
    groups(plan.slots);
    terminal.out(difference(plan));
    if (dryRun === 'client' || plan.slots.length === 0) return 0;
    const commission = { ...commissionOf(plan, snapshot, prices), network, terms };
    if (dryRun === 'server') {
      const objections = await rehearse(
        new Kube(values, { isDryRun: true }),
        commission,
        groups(plan.slots.slice(0, 1)),
        collected,
        ungated === undefined ? gatekeeper.api : undefined,
        (namespace) => isAllowed(kube, { group: '', resource: 'pods', verb: 'create', namespace }),
      );
      terminal.out(rehearsalText(objections));
      return objections.every(({ isPassing }) => isPassing) ? 0 : 1;
    }
    await requireYes(`Carry out ${counted(plan.objective.moves, 'moves')}?`, values.yes, terminal);
    const run = randomBytes(4).toString('hex');
    let known: Collected | undefined = collected;
    return execute(
      values,
      terminal,
      (kube, { epoch }) => Journal.begin(kube, commission, { run, epoch, slot: 0 }),
      async (run, tools) => {
        const lists = known;
        // Once: after an API server was away, they are of another time.
        known = undefined;
        await run.carryOut(lists);
        await endRun(tools);
      },
    );
  },
};

/** What a plan would break, and why what it moves has to stay. */
function misfit(broken: readonly Violation[], immovable: Seen['immovable']): Failure {
  const held = new Set(
    broken.flatMap(({ rule, subject }) => (rule === 'movable' ? [subject.split(' ')[0]] : [])),
  );
  return new Failure(
    [
      'the plan does not fit the cluster as it is now: plan again',
      ...broken.slice(0, 20).map(({ slot, message }) => `  slot ${slot}: ${message}`),
      ...immovable.flatMap(({ workload, message }) =>
        held.has(workload) ? [`  ${workload}: ${message}`] : [],
      ),
    ].join('\n'),
  );
}
