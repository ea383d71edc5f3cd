import { writeFileSync } from 'node:fs';
import { NODE_POOL, readNodes } from '../../src/kubernetes/groups/templates.ts';
import { MAX_WORK_LIMIT } from '../../src/model/options.ts';
import type { Plan } from '../../src/model/plan.ts';
import type { Explanation } from '../../src/reasons/explanation.ts';
import { withoutCredentials } from '../cluster/prometheus.ts';
import { type ClusterValues, type Seen, seenForPlanning } from '../cluster/source.ts';
import { unsupported } from '../execute/plan/capabilities.ts';
import { plannerFor } from '../planner/planner.ts';
import { PLAN_FLAGS, type PlanValues, RUN_FLAGS, readPlanFlags, stopRulesOf } from '../planning/arguments.ts';
import { findBlockers } from '../planning/blockers.ts';
import { checkFiles } from '../planning/file-checks.ts';
import { Search } from '../planning/progress.ts';
import { type PlanRequest, planWithinLimits, prepareRequest } from '../planning/request.ts';
import { reportRenderer } from '../report/formats.ts';
import { machinesOf } from '../report/nodes.ts';
import { buildReport } from '../report/report.ts';
import { flagHelp, UsageError } from '../terminal/flags.ts';
import { formatOf } from '../terminal/format.ts';
import { labelled, shellCommand, widthOf } from '../terminal/layout.ts';
import { blockersSummary, planSummary } from '../terminal/plan-summary.ts';
import { optionsOf, reasonsOf } from '../terminal/question-arguments.ts';
import { reasonsTable } from '../terminal/reasons-table.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { type Command, type Printed, runCommand } from './command.ts';
import { ASK_HELP, sayWarnings } from './question.ts';

export const HELP = `kubectl restow plan [FILE...] [options]

FILE is a snapshot or a cluster dump: JSON, YAML, a folder, a .tar.gz, or - for standard input.
Without FILE, Restow reads the current cluster. Ctrl-C prints the best plan so far.
-o html writes an interactive report as one file; -o markdown suits a pull request.

${flagHelp(RUN_FLAGS)}
${ASK_HELP.replace('json or yaml', 'json, yaml, html or markdown')}`;

export const plan: Command = {
  summary: 'Plan moves onto cheaper nodes; changes nothing',
  help: HELP,
  flags: PLAN_FLAGS,
  run: (argv, terminal) => runPlan(argv, terminal),
};

async function runPlan(
  argv: readonly string[],
  terminal: Terminal,
  readText?: (file: string) => string,
): Promise<0> {
  const values = readPlanFlags(argv);
  const render = reportRenderer(values.output);
  const format = formatOf(render ? {} : values);
  const rules = stopRulesOf(values);
  // Report a mistyped value before reading a large input.
  optionsOf(values);
  checkFiles(values);
  const planner = plannerFor(values, terminal.env);
  if (!planner.isLocal && Object.keys(rules).length > 0)
    throw new UsageError('--gap and --time-limit need the local solver: use --work-limit with --service');
  const isTable = values.output !== 'json' && values.output !== 'yaml';
  const isWide = values.output === 'wide';
  const width = widthOf(terminal);

  const { source, request, notices } = await readRequest({ ...values, readText }, terminal);
  const { cluster } = request;
  sayWarnings(cluster, terminal, isTable && !isWide);
  const search = new Search(planner, rules, terminal);
  const { answer, asked } = await planWithinLimits(request, (each) => search.plan(each));
  if (search.stoppedBy && answer.stoppedBy === 'work-limit')
    terminal.say(
      `Stopped by ${search.stoppedBy}. --work-limit ${answer.options.workLimit} reproduces this plan.`,
    );

  if (!render && (isTable || !values.explain))
    terminal.out(format(answer, () => planSummary(answer, asked.snapshot, width, isWide)));
  if (values.out !== undefined) writeFileSync(values.out, `${JSON.stringify(answer, null, 2)}\n`);
  const explain = (): Promise<Explanation> => {
    terminal.status?.('Explaining...');
    const reasons = { ...reasonsOf(values), ...(search.stoppedBy === 'Ctrl-C' && { workLimit: 1 }) };
    return planner.explain(
      { ...asked, options: { ...asked.options, workLimit: answer.options.workLimit }, reasons },
      answer,
    );
  };
  const explanation = values.explain ? await explain() : undefined;
  if (render) {
    const blockers = await findBlockers(cluster, asked, answer, !search.isOutOfTime);
    const machines = machinesOf(readNodes(cluster.collected.all('Node')));
    const warnings = [...cluster.warnings, ...notices];
    terminal.out(render(buildReport({ ...cluster, warnings, machines }, answer, { blockers, explanation })));
  } else if (explanation) terminal.out(format(explanation, () => `\n${reasonsTable(explanation)}`));
  else if (isTable) {
    terminal.status?.('Trying the plan without pins...');
    const blockers = await findBlockers(cluster, asked, answer, !search.isOutOfTime);
    const sections = [
      blockersSummary(blockers, answer, width),
      nextStep(argv, source, cluster, answer, width),
    ];
    terminal.out(sections.flatMap((text) => (text ? `\n${text}` : [])).join(''));
  }
  return 0;
}

/** @returns also the warnings printed on the way, because the reader of a report never sees the terminal */
async function readRequest(
  values: PlanValues & ClusterValues,
  terminal: Terminal,
): Promise<{ source: PlanValues; request: PlanRequest; notices: { code: string; message: string }[] }> {
  const notices: { code: string; message: string }[] = [];
  const recording: Terminal = {
    ...terminal,
    say: (text) => {
      notices.push({ code: 'input', message: text.replace(/^Warning:\s*/, '').replace(/\n +/g, ' ') });
      terminal.say(text);
    },
  };
  const hasPrices = values.prices ?? values.opencost ?? values.prometheus;
  const source = { ...values, ...(values.catalog && !hasPrices && { prices: values.catalog }) };
  const request = await prepareRequest(values, await seenForPlanning(source, recording), recording);
  if (values['time-limit'] !== undefined) request.asked.options['workLimit'] ??= MAX_WORK_LIMIT;
  if (values.output === 'html') request.asked.options['savingCurve'] ??= true;
  return { source, request, notices };
}

function nextStep(
  argv: readonly string[],
  values: PlanValues,
  cluster: Seen,
  answer: Plan,
  width: number,
): string {
  const step = (text: string, ...commands: string[][]): string =>
    `${[labelled('Next', text, width), ...commands.map((words) => shellCommand(words, width))].join('\n')}\n`;
  if (cluster.warnings.some(({ code }) => code === 'partial-dump'))
    return step('the dump looks partial, so do not remove nodes yet. Plan from the cluster:', [
      'restow',
      'plan',
    ]);
  // URLs may carry passwords.
  const again = ['restow', 'plan', ...argv.map((arg) => arg.replace(/\w+:\/\/.*/s, withoutCredentials))];
  const codes = new Set(cluster.warnings.map(({ code }) => code));
  const hasTypo = codes.has('price-unused') && codes.has('no-price');
  if (hasTypo || codes.has('price-unreadable') || codes.has('price-ambiguous'))
    return step('fix the prices named in the warnings, then plan again:', again);
  if (answer.slots.length === 0) return step('see why each node stays:', [...again, '--explain']);
  const moving = new Set(answer.slots.flatMap(({ moves }) => moves.map(({ workload }) => workload)));
  const refused = unsupported(cluster, { ungated: undefined }).filter(({ workload }) => moving.has(workload));
  if (refused.length > 0)
    return step(
      `plan from the cluster, which leaves out workloads that apply cannot move (${refused[0].reason}):`,
      ['restow', 'plan'],
    );
  const shared = (['kubeconfig', 'context', 'prices', 'network'] as const).flatMap((flag) =>
    values[flag] === undefined ? [] : [`--${flag}`, values[flag]],
  );
  const isKarpenter = answer.options.openable?.every(({ labels = {} }) => NODE_POOL in labels);
  const open = answer.opened?.length ? ['--open', isKarpenter ? 'karpenter' : 'COMMAND'] : [];
  const apply = ['restow', 'apply', values.out ?? 'plan.json', ...shared, ...open];
  return values.out === undefined
    ? step('save the plan and apply it:', [...again, '--out', 'plan.json'], apply)
    : step('apply the plan:', apply);
}

/** Runs the command in memory. @param read the text of each FILE */
export async function planCommand(argv: readonly string[], read: (file: string) => string): Promise<Printed> {
  const stdout: string[] = [];
  const stderr: string[] = [];
  const terminal: Terminal = {
    out: (text) => stdout.push(text),
    say: (text) => stderr.push(`${text}\n`),
    confirm: async () => false,
    env: {},
  };
  const exitCode = await runCommand(
    'plan',
    { ...plan, run: () => runPlan(argv, terminal, read) },
    argv,
    terminal,
  );
  return { exitCode, stdout: stdout.join(''), stderr: stderr.join('') };
}
