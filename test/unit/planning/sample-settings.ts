import type { PlanningSettings } from '../../../src/planning/settings/definition.ts';

interface Sample {
  value: unknown;
  /** As a query parameter or form field. */
  text: string;
  flags: string[];
}

const scalar = (flag: string, value: string | number): Sample => ({
  value,
  text: `${value}`,
  flags: [flag, `${value}`],
});
const on = (flag: string, value = true): Sample => ({ value, text: `${value}`, flags: [flag] });
const structure = (value: unknown, ...flags: string[]): Sample => ({
  value,
  text: JSON.stringify(value),
  flags,
});
const asJson = (flag: string, value: unknown): Sample => structure(value, flag, JSON.stringify(value));

/** Every setting with a value that is not its default, for a cluster with the nodes a, b and c and the workload shop/web. */
export const SAMPLE_SETTINGS: Record<keyof PlanningSettings, Sample> = {
  catalog: on('--catalog'),
  spot: on('--spot'),
  arm: on('--arm'),
  crossRegions: on('--cross-regions'),
  rightSize: on('--right-size'),
  localRouting: on('--local-routing'),
  growth: scalar('--growth', '1.5'),
  emptyDirs: scalar('--empty-dirs', 'stay'),
  unpin: { value: ['job', 'queued'], text: 'job,queued', flags: ['--unpin', 'job,queued'] },
  offer: { value: ['gpu'], text: 'gpu', flags: ['--offer', 'gpu'] },
  objective: structure({ kind: 'lexicographic' }, '--lexicographic'),
  alpha: scalar('--alpha', '0.05'),
  maxSlots: scalar('--max-slots', 1),
  maxMoves: scalar('--max-moves', 1),
  spreadLevel: scalar('--spread-level', 'node'),
  spreadExceptions: asJson('--spread-exceptions', [{ workload: 'shop/web', level: 'none' }]),
  guessTraffic: { value: false, text: 'false', flags: ['--no-traffic-guess'] },
  latencyIn: scalar('--latency-in', 'end'),
  strategy: scalar('--strategy', 'search'),
  gap: scalar('--gap', '0.5%'),
  workLimit: scalar('--work-limit', 5000),
  include: structure(
    { nodes: ['a', 'b'], workloads: ['shop/web'] },
    '--include-nodes',
    'a,b',
    '--include-workloads',
    'shop/web',
  ),
  exclude: structure(
    { nodes: ['a'], workloads: ['shop/web'] },
    '--exclude-nodes',
    'a',
    '--exclude-workloads',
    'shop/web',
  ),
  allowRecreate: on('--allow-recreate'),
  maxDowntime: scalar('--max-downtime', 0),
  restarts: scalar('--restarts', 'replicated'),
  budgets: structure(
    { nodesPerSlot: 1, replicasPerSlot: '50%', workloadPerSlot: 1 },
    ...['--nodes-per-slot', '1', '--replicas-per-slot', '50%', '--workload-per-slot', '1'],
  ),
  keep: structure({ nodes: ['c'] }, '--keep', 'c'),
  drain: structure({ nodes: ['c'] }, '--drain', 'c'),
  evacuate: structure({ nodes: ['c'] }, '--evacuate', 'c'),
  repair: on('--repair'),
  rebalance: on('--rebalance'),
  makeRoom: on('--make-room'),
  keepRoom: on('--ignore-pending', false),
  headroom: { value: { cpu: '10%' }, text: 'cpu=10%', flags: ['--headroom', 'cpu=10%'] },
  gpuHeadroom: { value: { cpu: '2' }, text: 'cpu=2', flags: ['--gpu-headroom', 'cpu=2'] },
  reserve: {
    value: { rollouts: true, scaleUp: 20 },
    text: 'rollouts,scale-up=20%',
    flags: ['--reserve', 'rollouts,scale-up=20%'],
  },
  pools: structure(
    [{ name: 'pool-1', selector: { 'kubernetes.io/hostname': 'c' }, minimum: 0 }],
    '--pool',
    'kubernetes.io/hostname=c:0',
  ),
  openable: asJson('--openable', [{ name: 'new', count: 1, pricePerHour: '0.1', allocatable: { cpu: 8 } }]),
  minimumSaving: structure({ plan: '5%' }, '--minimum-saving', '5%'),
  ignorePriorityBelow: scalar('--ignore-priority-below', -5),
  preferencePrice: scalar('--preference-price', '0.001'),
  communicationPrice: scalar('--communication-price', '0.001'),
  typesPerGroup: scalar('--types-per-group', 1),
  bandwidthHeadroom: scalar('--bandwidth-headroom', 10),
  target: asJson('--target', [{ workload: 'shop/web', nodes: { a: 1, b: 1 } }]),
  from: asJson('--from', {
    moves: [{ workload: 'shop/web', from: 'a', to: 'b', slot: 1 }],
    emptied: ['a'],
    spare: [],
    gapPpm: 0,
    age: 1,
  }),
  steps: { value: ['spot', 'arm'], text: 'spot,arm', flags: ['--steps', 'spot,arm'] },
  keepLatency: on('--keep-latency'),
  latencyFloorMicroseconds: scalar('--latency-floor', 2000),
  holdLocations: on('--hold-locations'),
  keepZoneBalance: on('--keep-zone-balance'),
  keepMajority: on('--allow-majority', false),
  keepLoad: on('--allow-overload', false),
  keepSpread: on('--pack', false),
  savingCurve: on('--saving-curve'),
};
