/** The flags of planning options. Each value is read by the schema of its option. */
import type { z } from 'zod';
import { ReadError } from '../../src/input/read-error.ts';
import { type JsonRecord, recordAt } from '../../src/input/record.ts';
import { type From, startFrom } from '../../src/model/options/from.ts';
import type { Pool } from '../../src/model/options/pools.ts';
import { FURTHER_STEP_IDS } from '../../src/model/options/steps.ts';
import { LATENCY_MODES, Options, STRATEGY_CHOICES } from '../../src/model/options.ts';
import { fromText, required } from '../../src/planning/settings/text.ts';
import { planFrom } from '../commands/plan-file.ts';
import { type Flag, type FlagValues, flagHelp, switchFlag, UsageError, valueFlag } from './flags.ts';

/** An option, or one field of it. */
type OptionPath = keyof Options | `${keyof Options}.${string}`;

interface OptionFlag extends Flag {
  readonly sets: OptionPath;
  /** The option's value for the flag's, where the schema does not say it. */
  readonly read?: (value: never) => unknown;
}

function option(sets: OptionPath, value: string, description: string) {
  return { ...valueFlag(value, description), sets };
}

function toggle(sets: OptionPath, to: unknown, description: string) {
  return { ...switchFlag(description), sets, read: () => to };
}

const NAMED_FLAGS = {
  restarts: option(
    'restarts',
    'WHICH',
    "replicated: restart one replica at a time where a disruption budget allows it; evictable: also pods with scratch data, and an operator's",
  ),
  'allow-recreate': toggle(
    'allowRecreate',
    true,
    'also move pods that must stop before their replacement starts',
  ),
  'max-downtime': option('maxDowntime', 'N', 'maximum number of recreated replicas'),
  strategy: option('strategy', 'NAME', `${STRATEGY_CHOICES.join(', ')} (default: auto)`),
  alpha: {
    ...option(
      'objective',
      'AMOUNT',
      'hourly saving that justifies one move or slot (default: 1% of a removable node)',
    ),
    read: (alpha: string) => ({ kind: 'weighted', alpha }),
  },
  lexicographic: toggle('objective', { kind: 'lexicographic' }, 'minimize price, then moves, then slots'),
  'max-slots': option('maxSlots', 'N', 'maximum number of slots'),
  'max-moves': option('maxMoves', 'N', 'maximum number of moves'),
  'latency-in': option(
    'latencyIn',
    'WHEN',
    `when latency limits hold: ${LATENCY_MODES.join(', ')} (default: slots)`,
  ),
  'keep-latency': toggle('keepLatency', true, 'let no call get slower than today, or than the floor'),
  'latency-floor': option(
    'latencyFloorMicroseconds',
    'MICROSECONDS',
    'with --keep-latency: the latency that any call may reach (default: 1000)',
  ),
  'allow-overload': toggle('keepLoad', false, 'ignore the load that local routing puts on single replicas'),
  'work-limit': option('workLimit', 'N', 'maximum work units, 1 to 3 microseconds each'),
  from: {
    ...option('from', 'PLAN', 'keep the moves of this saved plan, unless another plan is clearly better'),
    read: (text: string) =>
      /^\s*\{/.test(text) ? valueAt('from', 'from', undefined, text) : earlierPlan(text),
  },
  steps: option('steps', 'A,B', `solve only these further steps: ${FURTHER_STEP_IDS.join(', ')}, or none`),
  'include-nodes': option('include.nodes', 'A,B', 'plan only for these nodes'),
  'include-workloads': option(
    'include.workloads',
    'A,B',
    'move only these workloads (name or namespace/name)',
  ),
  'exclude-nodes': option('exclude.nodes', 'A,B', 'move nothing from or to these nodes'),
  'exclude-workloads': option('exclude.workloads', 'A,B', 'do not move these workloads'),
  'keep-spread': toggle(
    'keepSpread',
    true,
    'keep spread workloads on at least two nodes and zones (default)',
  ),
  pack: toggle('keepSpread', false, 'allow all replicas of a workload on one node'),
  'saving-curve': toggle('savingCurve', true, 'show what parts of the plan save'),
  drain: option('drain.nodes', 'A,B', 'empty these nodes regardless of cost'),
  repair: toggle('repair', true, 'fix rules that are already broken, regardless of cost'),
  'make-room': toggle(
    'makeRoom',
    true,
    'find the fewest moves after which pending pods fit, instead of a saving',
  ),
  'ignore-pending': toggle('keepRoom', false, 'also remove nodes on which pending pods would fit'),
  keep: option('keep.nodes', 'A,B', 'never remove these nodes'),
  'nodes-per-slot': option(
    'budgets.nodesPerSlot',
    'N',
    'maximum nodes disrupted per slot, or a percentage (default for a live cluster: 10%)',
  ),
  'replicas-per-slot': option(
    'budgets.replicasPerSlot',
    'N',
    'maximum replicas moved per slot, or a percentage',
  ),
  'workload-per-slot': option('budgets.workloadPerSlot', 'N', 'like --replicas-per-slot, for each workload'),
  reserve: option('reserve', 'LIST', 'room to keep: rollouts,node-loss,scale-up=20%, or none'),
  'reserve-nodes': {
    ...option('reserve.nodes', 'A,B', 'limit the reserve to these nodes and their workloads'),
    read: (nodes: string) => nodes.split(','),
  },
  headroom: option('headroom', 'LIST', 'capacity to leave free on target nodes: cpu=10%,memory=1Gi'),
  'gpu-headroom': option(
    'gpuHeadroom',
    'LIST',
    'capacity to leave free for each idle GPU: cpu=4,memory=16Gi',
  ),
  'bandwidth-headroom': option('bandwidthHeadroom', 'N', 'percent of each link to leave free'),
  'minimum-saving': option(
    'minimumSaving.plan',
    'AMOUNT',
    'move nothing unless the plan saves this per hour, or this percentage',
  ),
  'preference-price': option(
    'preferencePrice',
    'AMOUNT',
    'hourly cost of an unmet scheduling preference of weight 1',
  ),
  'communication-price': option(
    'communicationPrice',
    'AMOUNT',
    'hourly cost of one byte in flight between replicas',
  ),
  'ignore-priority-below': option('ignorePriorityBelow', 'N', 'treat pods of lower priority as placeholders'),
  'types-per-group': option(
    'typesPerGroup',
    'N',
    'with --catalog: maximum new instance types per node group',
  ),
  pool: {
    ...option('pools', 'LABEL=VALUE:MIN', 'minimum size of the node pool with this label; repeatable'),
    multiple: true,
    read: (texts: string[]) => texts.map(poolOf),
  },
} as const;

/** An option without a flag above gets one of its own name, so that the command can say all that a request can. */
function derivedFlags(): Record<string, OptionFlag> {
  const covered = new Set(Object.values(NAMED_FLAGS).map(({ sets }) => sets.split('.')[0]));
  const others = (Object.keys(Options.shape) as (keyof Options)[]).filter((name) => !covered.has(name));
  return Object.fromEntries(
    others.map((name) => {
      const { type } = required(Options.shape[name])._zod.def;
      const about = `the option ${name}`;
      const isStructure = type === 'object' || type === 'array';
      const flag =
        type === 'boolean' ? toggle(name, true, about) : option(name, isStructure ? 'JSON' : 'VALUE', about);
      return [flagName(name), flag];
    }),
  );
}

/** `maxMoves` becomes `max-moves`. */
export function flagName(setting: string): string {
  return setting.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Planning options, shared by all commands that plan. */
export const QUESTION_FLAGS: typeof NAMED_FLAGS = { ...NAMED_FLAGS, ...derivedFlags() };
export const QUESTION_HELP = flagHelp(QUESTION_FLAGS);

/** Options as in a request body; what is not given is left out, and values are checked with the snapshot. @throws UsageError */
export function optionsOf(values: FlagValues<typeof QUESTION_FLAGS>): Record<string, unknown> {
  if (values.reserve === 'none' && values['reserve-nodes'] !== undefined)
    throw new UsageError('--reserve none conflicts with --reserve-nodes');
  const given: JsonRecord = {
    ...values,
    reserve: values.reserve ?? (values['reserve-nodes'] === undefined ? undefined : 'rollouts,node-loss'),
  };
  const options: JsonRecord = {};
  const setBy = new Map<OptionPath, string>();
  for (const [name, flag] of Object.entries<OptionFlag>(QUESTION_FLAGS)) {
    if (given[name] === undefined || given[name] === false) continue;
    if (setBy.has(flag.sets)) throw new UsageError(`--${name} conflicts with --${setBy.get(flag.sets)}`);
    setBy.set(flag.sets, name);
    const [key, field] = flag.sets.split('.');
    const value = flag.read
      ? flag.read(given[name] as never)
      : valueAt(name, key, field, given[name] as string);
    options[key] = field ? { ...recordAt(options, key), [field]: value } : value;
  }
  return options;
}

function valueAt(flag: string, key: string, field: string | undefined, text: string): unknown {
  const schema = Options.shape[key as keyof Options];
  try {
    return fromText(field ? (required(schema) as z.core.$ZodObject)._zod.def.shape[field] : schema, text);
  } catch (error) {
    if (!(error instanceof ReadError)) throw error;
    const isExpectation = error.message.startsWith('must be');
    throw new UsageError(
      `--${flag}${isExpectation ? ` ${error.message}, not ${text}` : `: ${error.message}`}`,
    );
  }
}

function earlierPlan(file: string): From {
  if (file === '-') throw new UsageError('--from needs a file, not standard input');
  return startFrom(planFrom(file));
}

function poolOf(text: string, index: number): Pool {
  const [, labels, minimum] = /^([^=,]+=[^=,]*(?:,[^=,]+=[^=,]*)*):(\d{1,9})$/.exec(text) ?? [];
  if (labels === undefined)
    throw new UsageError(`--pool must be LABEL=VALUE:MINIMUM, such as agentpool=web:3, not ${text}`);
  return {
    name: `pool-${index + 1}`,
    selector: Object.fromEntries(labels.split(',').map((pair) => pair.split('='))),
    minimum: Number(minimum),
  };
}

export const REASONS_FLAGS = {
  empty: valueFlag('A,B', 'explain what prevents emptying these nodes together'),
  'explain-limit': valueFlag('N', 'maximum work units for the explanation'),
} as const;
export const REASONS_HELP = flagHelp(REASONS_FLAGS);

/** The `reasons` field of an explanation request. @throws UsageError */
export function reasonsOf(values: {
  readonly empty?: string | undefined;
  readonly 'explain-limit'?: string | undefined;
}): Record<string, unknown> {
  const workLimit = wholeNumber('--explain-limit', values['explain-limit']);
  return {
    ...(values.empty !== undefined && { empty: values.empty.split(',') }),
    ...(workLimit !== undefined && { workLimit }),
  };
}

/**
 * A list of a request's errors, with the given flags in place of the pointers to what they set. The solver and a
 * service both list errors by pointer. An option from a file keeps its pointer.
 */
export function withFlagNames(errors: string, values: object): string {
  const given = [
    ...Object.entries<OptionFlag>(QUESTION_FLAGS).map(([name, { sets }]) => [
      name,
      `/options/${sets.replace('.', '/')}`,
    ]),
    ['empty', '/reasons/empty'],
    ['explain-limit', '/reasons/workLimit'],
  ].filter(([name]) => name in values);
  return errors.replace(/(?<=^ {2})\/\S+(?=: )/gm, (pointer) => {
    // The flag of a field follows that of its whole option.
    const [name, root] = given.findLast(([, each]) => `${pointer}/`.startsWith(`${each}/`)) ?? [];
    if (root === undefined) return pointer;
    const part = pointer.slice(root.length + 1);
    // The message quotes a list's item, so its index adds nothing.
    return /^\d*$/.test(part) || part === name ? `--${name}` : `--${name} (${part})`;
  });
}

export function wholeNumber(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (!/^\d{1,15}$/.test(text)) throw new UsageError(`${option} must be a non-negative integer, not ${text}`);
  return Number(text);
}
