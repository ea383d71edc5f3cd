import { LATENCY_MODES, STRATEGY_CHOICES } from '../../src/model/options.ts';
import { CHOICE_FLAGS, choicesOf } from './choice-arguments.ts';
import { type FlagValues, flagHelp, switchFlag, UsageError, valueFlag } from './flags.ts';

/** Planning options, shared by all commands that plan. */
export const QUESTION_FLAGS = {
  restarts: valueFlag(
    'WHICH',
    'replicated: restart one replica at a time where a disruption budget allows it',
  ),
  'allow-recreate': switchFlag('also move pods that must stop before their replacement starts'),
  'max-downtime': valueFlag('N', 'maximum number of recreated replicas'),
  strategy: valueFlag('NAME', `${STRATEGY_CHOICES.join(', ')} (default: auto)`),
  alpha: valueFlag(
    'AMOUNT',
    'hourly saving that justifies one move or slot (default: 1% of a removable node)',
  ),
  lexicographic: switchFlag('minimize price, then moves, then slots'),
  'max-slots': valueFlag('N', 'maximum number of slots'),
  'max-moves': valueFlag('N', 'maximum number of moves'),
  'latency-in': valueFlag('WHEN', `when latency limits hold: ${LATENCY_MODES.join(', ')} (default: slots)`),
  'work-limit': valueFlag('N', 'maximum work units, 1 to 3 microseconds each'),
  'include-nodes': valueFlag('A,B', 'plan only for these nodes'),
  'include-workloads': valueFlag('A,B', 'move only these workloads (name or namespace/name)'),
  'exclude-nodes': valueFlag('A,B', 'move nothing from or to these nodes'),
  'exclude-workloads': valueFlag('A,B', 'do not move these workloads'),
  'keep-spread': switchFlag('keep spread workloads on at least two nodes and zones (default)'),
  pack: switchFlag('allow all replicas of a workload on one node'),
  'saving-curve': switchFlag('show what parts of the plan save'),
  ...CHOICE_FLAGS,
} as const;
export const QUESTION_HELP = flagHelp(QUESTION_FLAGS);

type Values = FlagValues<typeof QUESTION_FLAGS>;

/** Options as in a request body; what is not given is left out, and values are checked with the snapshot. @throws UsageError */
export function optionsOf(values: Values): Record<string, unknown> {
  if (values.lexicographic && values.alpha !== undefined)
    throw new UsageError('--lexicographic conflicts with --alpha');
  if (values.pack && values['keep-spread']) throw new UsageError('--pack conflicts with --keep-spread');
  const objective = values.lexicographic
    ? { kind: 'lexicographic' }
    : { kind: 'weighted', alpha: values.alpha };
  return given({
    strategy: values.strategy,
    objective: values.lexicographic || values.alpha !== undefined ? objective : undefined,
    maxSlots: wholeNumber('--max-slots', values['max-slots']),
    maxMoves: wholeNumber('--max-moves', values['max-moves']),
    latencyIn: values['latency-in'],
    workLimit: wholeNumber('--work-limit', values['work-limit']),
    include: named(values['include-nodes'], values['include-workloads']),
    exclude: named(values['exclude-nodes'], values['exclude-workloads']),
    keepSpread: values.pack ? false : values['keep-spread'],
    restarts: values.restarts,
    allowRecreate: values['allow-recreate'],
    maxDowntime: wholeNumber('--max-downtime', values['max-downtime']),
    savingCurve: values['saving-curve'],
    ...choicesOf(values),
  });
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
  return given({
    empty: values.empty?.split(','),
    workLimit: wholeNumber('--explain-limit', values['explain-limit']),
  });
}

function given(values: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
}

function named(nodes: string | undefined, workloads: string | undefined) {
  if (nodes === undefined && workloads === undefined) return undefined;
  return {
    ...(nodes !== undefined && { nodes: nodes.split(',') }),
    ...(workloads !== undefined && { workloads: workloads.split(',') }),
  };
}

export function wholeNumber(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (!/^\d{1,15}$/.test(text)) throw new UsageError(`${option} must be a non-negative integer, not ${text}`);
  return Number(text);
}
