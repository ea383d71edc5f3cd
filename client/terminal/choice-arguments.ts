import type { Pool } from '../../src/model/options/pools.ts';
import type { Reserve, ReserveParts } from '../../src/model/options/reserve.ts';
import { type FlagValues, flagHelp, switchFlag, UsageError, valueFlag } from './flags.ts';

export const CHOICE_FLAGS = {
  drain: valueFlag('A,B', 'empty these nodes regardless of cost'),
  repair: switchFlag('fix rules that are already broken, regardless of cost'),
  'make-room': switchFlag('find the fewest moves after which pending pods fit, instead of a saving'),
  'ignore-pending': switchFlag('also remove nodes on which pending pods would fit'),
  keep: valueFlag('A,B', 'never remove these nodes'),
  'nodes-per-slot': valueFlag(
    'N',
    'maximum nodes disrupted per slot, or a percentage (default for a live cluster: 10%)',
  ),
  'replicas-per-slot': valueFlag('N', 'maximum replicas moved per slot, or a percentage'),
  'workload-per-slot': valueFlag('N', 'like --replicas-per-slot, for each workload'),
  reserve: valueFlag('LIST', 'room to keep: rollouts,node-loss,scale-up=20%, or none'),
  'reserve-nodes': valueFlag('A,B', 'limit the reserve to these nodes and their workloads'),
  headroom: valueFlag('LIST', 'capacity to leave free on target nodes: cpu=10%,memory=1Gi'),
  'gpu-headroom': valueFlag('LIST', 'capacity to leave free for each idle GPU: cpu=4,memory=16Gi'),
  'bandwidth-headroom': valueFlag('N', 'percent of each link to leave free'),
  'minimum-saving': valueFlag(
    'AMOUNT',
    'move nothing unless the plan saves this per hour, or this percentage',
  ),
  'preference-price': valueFlag('AMOUNT', 'hourly cost of an unmet scheduling preference of weight 1'),
  'communication-price': valueFlag('AMOUNT', 'hourly cost of one byte in flight between replicas'),
  'ignore-priority-below': valueFlag('N', 'treat pods of lower priority as placeholders'),
  pool: {
    ...valueFlag('LABEL=VALUE:MIN', 'minimum size of the node pool with this label; repeatable'),
    multiple: true,
  },
} as const;
export const CHOICE_HELP = flagHelp(CHOICE_FLAGS);

type Values = FlagValues<typeof CHOICE_FLAGS>;

/** As in the request body; undefined where not given. @throws UsageError */
export function choicesOf(values: Values): Record<string, unknown> {
  const budgets = Object.entries({
    nodesPerSlot: values['nodes-per-slot'],
    replicasPerSlot: values['replicas-per-slot'],
    workloadPerSlot: values['workload-per-slot'],
  }).flatMap(([budget, text]) => (text === undefined ? [] : [[budget, share(text)] as const]));
  return {
    budgets: budgets.length > 0 ? Object.fromEntries(budgets) : undefined,
    keep: values.keep === undefined ? undefined : { nodes: values.keep.split(',') },
    drain: values.drain === undefined ? undefined : { nodes: values.drain.split(',') },
    repair: values.repair,
    makeRoom: values['make-room'],
    keepRoom: values['ignore-pending'] ? false : undefined,
    reserve: reserveOf(values.reserve, values['reserve-nodes']),
    pools: values.pool?.map(poolOf),
    headroom: values.headroom === undefined ? undefined : roomsOf(values.headroom),
    gpuHeadroom:
      values['gpu-headroom'] === undefined ? undefined : roomsOf(values['gpu-headroom'], 'gpu-headroom'),
    bandwidthHeadroom:
      values['bandwidth-headroom'] === undefined ? undefined : share(values['bandwidth-headroom']),
    minimumSaving: values['minimum-saving'] === undefined ? undefined : { plan: values['minimum-saving'] },
    preferencePrice: values['preference-price'],
    communicationPrice: values['communication-price'],
    ignorePriorityBelow:
      values['ignore-priority-below'] === undefined ? undefined : priority(values['ignore-priority-below']),
  };
}

/** Turns a count into a number. Any other text is left for the validation of the request. */
function share(text: string): string | number {
  return /^\d{1,15}$/.test(text) ? Number(text) : text;
}

function priority(text: string): string | number {
  return /^-?\d{1,15}$/.test(text) ? Number(text) : text;
}

function roomsOf(text: string, flag = 'headroom'): Record<string, string> {
  const pairs = text.split(',').map((pair) => pair.split('='));
  if (pairs.some((pair) => pair.length !== 2))
    throw new UsageError(
      `--${flag} must be a list such as cpu=${flag === 'headroom' ? '10%' : 4},memory=1Gi, not ${text}`,
    );
  return Object.fromEntries(pairs);
}

function reserveOf(text: string | undefined, nodes: string | undefined): Reserve | undefined {
  if (text === 'none' && nodes !== undefined)
    throw new UsageError('--reserve none conflicts with --reserve-nodes');
  if (text === 'none' || (text === undefined && nodes === undefined)) return text;
  const reserve: ReserveParts = nodes === undefined ? {} : { nodes: nodes.split(',') };
  for (const part of text?.split(',') ?? ['rollouts', 'node-loss']) {
    const [, percent] = /^scale-up=(\d{1,4})%$/.exec(part) ?? [];
    if (part === 'rollouts') reserve.rollouts = true;
    else if (part === 'node-loss') reserve.nodeLoss = true;
    else if (percent !== undefined) reserve.scaleUp = Number(percent);
    else
      throw new UsageError(
        `--reserve must be none or a list such as rollouts,node-loss,scale-up=20%, not ${text}`,
      );
  }
  return reserve;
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
