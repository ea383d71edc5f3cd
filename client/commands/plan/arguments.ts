import { parseDays } from '../../../src/planning/settings/text.ts';
import { REASONS_FLAGS, reasonsOf } from '../../input/request-arguments.ts';
import { CONFIG_FLAGS, type Configured } from '../../input/settings-file.ts';
import { type FlagValues, readFlags, switchFlag, UsageError, valueFlag } from '../../terminal/flags.ts';
import { ASK_FLAGS } from './request-body.ts';

export const RUN_FLAGS = {
  ...CONFIG_FLAGS,
  out: valueFlag('FILE', 'also save the plan for `restow apply`; always JSON, whatever -o prints'),
  json: switchFlag('same as -o json'),
  catalog: valueFlag(
    'FILE',
    'allow new nodes of these instance types; without FILE, those of --prices or the built-in ones',
  ),
  add: {
    ...valueFlag('FILE', 'ask whether these manifests fit; exit 1 unless they do as it is. Repeatable'),
    multiple: true,
  },
  'add-namespace': valueFlag('NAME', 'for --add: the namespace of manifests that state none'),
  'accept-uncounted': switchFlag('for --add: leave out resources whose pods cannot be counted'),
  growth: valueFlag('FACTOR', "ask what this many times today's load would need and cost, such as 2"),
  'right-size': switchFlag('plan as if requests had been lowered to what usage allows'),
  'local-routing': switchFlag('plan as if Services had been patched to keep traffic within zones'),
  spot: switchFlag('also allow spot nodes, for stateless workloads with several replicas'),
  arm: switchFlag('also allow new Arm nodes'),
  emptied: valueFlag('WHO', 'keep the nodes that karpenter or cluster-autoscaler cannot remove'),
  'time-limit': valueFlag('DURATION', 'stop the search after this time, such as 10s'),
  'detailed-exitcode': switchFlag('exit with 3 if the plan moves a pod, or removes or adds a node'),
  explain: switchFlag('after the plan, print why each node and workload stays'),
  ...REASONS_FLAGS,
} as const;

export const PLAN_FLAGS = { ...ASK_FLAGS, ...RUN_FLAGS, help: { type: 'boolean' } } as const;
export type PlanValues = FlagValues<typeof PLAN_FLAGS> & Configured & { readonly files: string[] };

/** @throws UsageError */
export function readPlanFlags(argv: readonly string[]): PlanValues {
  const args = argv.map((arg, i) =>
    arg === '--catalog' && /^-./.test(argv[i + 1] ?? '--') ? '--catalog=' : arg,
  );
  const { values, positionals } = readFlags(args, PLAN_FLAGS);
  if (!values.explain && Object.keys(reasonsOf(values)).length > 0)
    throw new UsageError('--empty and --explain-limit need --explain');
  if (values.explain && (values['make-room'] || values.add))
    throw new UsageError(
      '--explain is about savings. With --make-room or --add, the plan itself says why a pod has no room',
    );
  if (values.json && (values.output ?? 'json') !== 'json')
    throw new UsageError('--json conflicts with --output');
  return { ...values, ...(values.json && { output: 'json' }), files: positionals };
}

/** In milliseconds. @throws UsageError */
export function timeLimitOf({ 'time-limit': time }: PlanValues): number | undefined {
  if (time === undefined) return undefined;
  const milliseconds = parseDays(time) ?? parseDays(`${time}s`);
  if (!milliseconds) throw new UsageError(`--time-limit must be a duration such as 10s or 2m, not ${time}`);
  return milliseconds;
}
