import { TEMPORARY_PINS } from '../../src/kubernetes/pins/reasons.ts';
import { parseDuration } from '../../src/kubernetes/pods/duration.ts';
import { evacuatedNodes } from '../../src/model/options/node-choice.ts';
import type { Plan } from '../../src/model/plan.ts';
import type { PlanRequest } from '../../src/model/read-question.ts';
import { drainHeadline, drainObstacles } from '../../src/planning/report/drain.ts';
import { SELECTOR_PREFIX } from '../../src/planning/settings/node-selection.ts';
import { TERMS_FLAGS } from '../between/run-policy.ts';
import { connect } from '../cluster/source.ts';
import { EXECUTION_FLAGS, type ExecutionValues, execute, takeOverJournal } from '../execute/executing.ts';
import { finish } from '../execute/finish.ts';
import { Journal, type RunSpec, UNFINISHED_RUN } from '../execute/journal/journal.ts';
import { withConfig } from '../input/settings-file.ts';
import { embedded } from '../planner/embedded.ts';
import { PLAN_FLAGS, type PlanValues } from '../planning/arguments.ts';
import { readRequest } from '../planning/request.ts';
import { Failure } from '../terminal/failure.ts';
import { flagHelp, readFlags, UsageError } from '../terminal/flags.ts';
import { InvalidRequest } from '../terminal/input-errors.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { checkAndApply, dryRunOf, withDryRunValue } from './apply.ts';
import type { Command } from './command.ts';
import { requireYes } from './consent.ts';

const PLANNING_FLAGS = {
  restarts: PLAN_FLAGS.restarts,
  'allow-recreate': PLAN_FLAGS['allow-recreate'],
  unpin: PLAN_FLAGS.unpin,
  'allow-majority': PLAN_FLAGS['allow-majority'],
  'allow-overload': PLAN_FLAGS['allow-overload'],
  pack: PLAN_FLAGS.pack,
  'nodes-per-slot': PLAN_FLAGS['nodes-per-slot'],
  config: PLAN_FLAGS.config,
} as const;

const { slots: _, 'drain-timeout': __, ...RUN_FLAGS } = EXECUTION_FLAGS;
const FLAGS = {
  ...PLANNING_FLAGS,
  ...RUN_FLAGS,
  'member-wait': TERMS_FLAGS['member-wait'],
  selector: { type: 'string', short: 'l' },
  timeout: { type: 'string' },
  'dry-run': { type: 'string' },
  'ignore-daemonsets': { type: 'boolean' },
  'delete-emptydir-data': { type: 'boolean' },
  yes: { type: 'boolean', short: 'y' },
} as const;

/** Like `kubectl drain`, the command waits until `--timeout`. A year stands for no limit. */
const NO_LIMIT_S = 365 * 86_400;

const HELD_BACK = 'The other pods of these nodes stay too, until each node can be emptied as a whole.';

export const drain: Command = {
  summary: 'Empty nodes for maintenance, starting new pods first',
  help: `kubectl restow drain NODE... | -l SELECTOR [options]

Cordons the nodes, waits for their Jobs and moves their pods. It removes no node. The exit code is 0
only if each node ends empty and cordoned. Run it again to continue after an interruption.

  -l, --selector SELECTOR  drain the nodes that match, such as 'pool=blue,zone in (a,b),!gpu'
  -y, --yes            skip the confirmation prompt
  --dry-run[=server]   change nothing; with =server, also check your permissions
  --timeout DURATION   pause after this time, such as 30m (default: never)
  --ignore-daemonsets  accepted as in kubectl; daemons are always left alone
  --delete-emptydir-data  accepted as in kubectl; a database's emptyDir still needs --restarts or --unpin
${flagHelp(PLANNING_FLAGS)}

As in apply: --member-wait, --step, --ready-timeout, --eviction-timeout, --adopt, --unguarded,
--take-over, --kubeconfig and --context.`,
  flags: FLAGS,
  async run(argv, terminal) {
    const { values, positionals } = readFlags(withDryRunValue(argv), FLAGS);
    const { selector, ...flags } = values;
    const dryRun = dryRunOf([], values['dry-run']);
    const planning = withConfig({ ...flags, evacuate: selectionOf(positionals, selector), files: [] });
    const running = { ...flags, timeoutMs: timeoutOf(values.timeout), 'drain-timeout': `${NO_LIMIT_S}` };
    let earlier: RunSpec | undefined;
    const planOf = async (): Promise<Plan> => {
      const request = await evacuationRequest(planning, terminal);
      if (dryRun === 'none') earlier = await endEarlierDrain(request, running, terminal);
      return planned(earlier ? await evacuationRequest(planning, terminal) : request, terminal);
    };
    return checkAndApply(planOf, running, dryRun, terminal, () => earlier?.start ?? []);
  },
};

function selectionOf(names: readonly string[], selector: string | undefined): string {
  if (names.length > 0 === (selector !== undefined))
    throw new UsageError('name the nodes, or select them with -l');
  if (selector !== undefined) return SELECTOR_PREFIX + selector;
  if (/[=!(:]/.test(names.join())) throw new UsageError('select nodes by their labels with -l KEY=VALUE');
  return names.map((name) => name.replace(/^nodes?\//, '')).join();
}

function timeoutOf(text = '0'): number {
  const milliseconds = text === '0' ? 0 : parseDuration(text);
  if (milliseconds === undefined)
    throw new UsageError(`--timeout must be a duration such as 30m, not ${text}`);
  return milliseconds;
}

/** A settings file may also serve plans that save money. Its safeguards hold here, and its goals do not. */
async function evacuationRequest(values: PlanValues, terminal: Terminal): Promise<PlanRequest> {
  // `checkAndApply` names the cluster, and repeats the warnings that concern the plan.
  const { snapshot, options } = await readRequest(values, { ...terminal, say: () => undefined });
  const { minimumSaving, openable, objective, preferencePrice, communicationPrice, reserve, pools, ...kept } =
    options;
  return { snapshot, options: kept };
}

/** @throws Failure if waiting cannot empty every node */
async function planned(request: PlanRequest, terminal: Terminal): Promise<Plan> {
  const plan = await embedded.plan(request).catch((error: unknown) => {
    throw error instanceof InvalidRequest
      ? new Failure(
          error.worded(() => 'cannot drain'),
          2,
        )
      : error;
  });
  const obstacles = drainObstacles({ request, plan });
  const lines = obstacles.map(
    ({ message, subjects }) =>
      `  ${message}${subjects.some((name) => !message.includes(name)) ? `\n    All: ${subjects.join(', ')}` : ''}`,
  );
  if (obstacles.some(({ cause }) => !TEMPORARY_PINS.has(cause)))
    throw new Failure([`${drainHeadline({ plan })}`, ...lines, HELD_BACK].join('\n'));
  if (lines.length > 0) terminal.say(['The drain will wait for these pods:', ...lines].join('\n'));
  return plan;
}

/**
 * Completes the moves that an interrupted drain of these nodes had begun, and ends its run. The nodes stay cordoned,
 * and the rest is planned again under the present flags.
 * @returns that run, if there was one
 */
async function endEarlierDrain(
  { snapshot, options }: PlanRequest,
  values: ExecutionValues & { readonly yes?: boolean | undefined },
  terminal: Terminal,
): Promise<RunSpec | undefined> {
  const kube = await connect(values);
  const journal = await Journal.read(kube);
  if (journal === undefined) return undefined;
  const { isEvacuation, required } = journal.runSpec.approval ?? {};
  const earlier = new Set(required).intersection(new Set(snapshot.nodes.map(({ name }) => name)));
  const isSame = earlier.symmetricDifference(new Set(evacuatedNodes(snapshot, options.evacuate))).size === 0;
  if (!isEvacuation || !isSame) throw new Failure(UNFINISHED_RUN);
  await requireYes(`Continue the drain ${journal.progress.run} in ${kube.title}?`, values.yes, terminal);
  await execute(values, terminal, takeOverJournal, async (run, context) => {
    await run.finishSlot();
    await finish(context);
  });
  if (await Journal.read(kube)) throw new Failure(UNFINISHED_RUN);
  return journal.runSpec;
}
