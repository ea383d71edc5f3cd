import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { RESOURCES } from '../../../../../client/cluster/resources.ts';
import { nodesToRemove } from '../../../../../src/model/plan/removable.ts';
import type { Report } from '../../../../../src/planning/report/format.ts';
import { groupChangeText } from '../../../../../src/planning/report/wording.ts';
import { machine, nodePool, requesting } from '../../../kubernetes/machines.ts';
import { controller, deployment, list, pod, statefulSet } from '../../../kubernetes/objects.ts';
import { served } from '../../served.ts';
import { harness, NO_RESERVE, priced, TYPE } from '../harness.ts';

const { folder, file, restow, plan, report } = harness(NO_RESERVE);
const ZONE = 'topology.kubernetes.io/zone';
const GROUP = 'eks.amazonaws.com/nodegroup';
const names = ['n1', 'n2', 'n3', 'n4'];
const workers = (labels: object, spec = {}) =>
  names.map((name) => priced(name, 10, { labels: { [TYPE]: 'm5.xlarge', [ZONE]: 'a', ...labels }, spec }));
const apps = (spec = {}) => names.flatMap((name) => deployment(`app-${name}`, [name], { spec }));
const status = (text: string) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'cluster-autoscaler-status' },
  data: { status: text },
});
const minimumOfThree = status('nodeGroups:\n- name: eks-web-1a2b\n  health: {minSize: 3}');

test.each([
  ['a flag', [], ['--pool', `${GROUP}=web:3`]],
  ['the YAML status', [minimumOfThree], []],
  [
    'the text status',
    [status('NodeGroups:\n  Name:   eks-web-1a2b\n  Health: Healthy (ready=4 (minSize=3, maxSize=9))')],
    [],
  ],
])('a minimum from %s holds, also for empty nodes', async (_, objects, flags) => {
  for (const pods of [apps(), deployment('one', ['n1'])]) {
    const dump = file(list(workers({ [GROUP]: 'web' }), pods, objects));
    const result = await plan(dump, ...flags, '--work-limit', '20000');
    expect(nodesToRemove(result)).toHaveLength(1);
    expect((await restow('check', file(result), dump)).code).toBe(0);
  }
});

const kubeconfig = served(({ url = '' }, response) => {
  const [kind, resource] =
    Object.entries(RESOURCES).find(([, { plural }]) => url.split('?')[0].endsWith(`/${plural}`)) ?? [];
  const items = [...workers({ [GROUP]: 'web' }), ...apps()].filter((item) => item['kind'] === kind);
  if (resource)
    response.end(JSON.stringify({ apiVersion: resource.api.replace(/^\/apis?\//, ''), metadata: {}, items }));
  else if (url.endsWith('autoscaler-status')) response.end(JSON.stringify(minimumOfThree));
  else response.writeHead(404).end('{}');
});

test('a live cluster gets a budget of 10 % of its nodes, and its minimums', async () => {
  expect((await plan('--kubeconfig', kubeconfig, '--work-limit', '1')).options).toMatchObject({
    budgets: { nodesPerSlot: 1 },
    pools: [{ minimum: 3 }],
  });
  expect(
    (await plan('--kubeconfig', kubeconfig, '--nodes-per-slot', '100%', '--work-limit', '1')).options.budgets,
  ).toEqual({
    nodesPerSlot: 4,
  });
});

test('a live report names its cluster', async () => {
  const { out, err } = await restow('plan', '--kubeconfig', kubeconfig, '-o', 'markdown', '--steps', 'none');
  expect([out, err]).toEqual([
    expect.stringMatching(/Cluster: `a \(http:/),
    expect.stringMatching(/^Cluster: a /),
  ]);
});

const catalog = file(
  'instanceType,cpu,memory,pricePerHour\nc6i.large,2,4Gi,1\nc5.large,2,4Gi,0.9\nc7g.large,2,4Gi,0.1\nt3.large,2,8Gi,0.5',
);
const QUICK = ['--work-limit', '1000000'];

test('new nodes have the labels, taints and daemons of their group', async () => {
  const taints = [{ key: 'team', effect: 'NoSchedule' }];
  const daemon = pod('logs', 'n1', { metadata: controller('apps/v1', 'DaemonSet', 'logs') });
  const dump = file(
    list(
      workers({ team: 'shop' }, { taints }),
      daemon,
      apps({ nodeSelector: { team: 'shop' }, tolerations: [{ operator: 'Exists' }] }),
    ),
  );
  const result = await plan(dump, '--catalog', catalog, ...QUICK);
  expect(result.cost.after).toBe('2');
  expect(result.options.openable?.map(({ name }) => name)).toEqual([
    'c5-large-a',
    'c6i-large-a',
    't3-large-a',
  ]);
  expect(result.options.openable?.[2]).toMatchObject({
    taints,
    allocatable: { cpu: '1', pods: '34' },
    labels: { team: 'shop', [ZONE]: 'a', [TYPE]: 't3.large' },
  });
  vi.stubEnv('RESTOW_NAMES', join(folder, 'names.json'));
  expect((await plan(dump, '--prices', catalog, '--catalog', '--anonymize', ...QUICK)).opened).toEqual(
    result.opened,
  );
  expect((await restow('check', file(result), dump, '--anonymize')).out).toContain('The plan holds');
  vi.unstubAllEnvs();
});

test.each([
  [100, '1.8'],
  [18, '10'],
  [16, '10'],
])('a NodePool with a limit of %i vCPUs ends at %s', async (cpu, cost) => {
  const requirements = [
    { key: 'karpenter.k8s.aws/instance-category', operator: 'In', values: ['c'] },
    { key: 'karpenter.k8s.aws/instance-generation', operator: 'Gte', values: ['5'] },
  ];
  const pool = {
    apiVersion: 'karpenter.sh/v1',
    kind: 'NodePool',
    metadata: { name: 'main' },
    spec: { limits: { cpu }, template: { spec: { requirements } } },
  };
  const dump = file(list(workers({ 'karpenter.sh/nodepool': 'main' }), apps(), pool));
  expect((await plan(dump, '--catalog', catalog, ...QUICK)).cost.after).toBe(cost);
});

test("the first screen says when a NodePool's limit excludes every type", async () => {
  const full = nodePool([], { limits: { cpu: '1' } });
  const dump = file(list(workers({ 'karpenter.sh/nodepool': 'main' }), apps(), full));
  const { risks } = await report(dump, '--catalog', '--steps', 'none');
  expect(risks?.map(({ cause }) => cause)).toContain('no-type-fits');
});

test('without any file, the report names smaller types and the groups to change', async () => {
  const large = machine('n1', 'r6i.4xlarge', { [GROUP]: 'shop' });
  const dump = file(list(large, deployment('web', ['n1'])));
  expect((await restow('plan', dump, '-o', 'wide')).text).toMatch(
    /Cheaper instance types.*create 1 c6a.large in zone-a, like shop; resize shop: r6i.4xlarge in zone-a from 1 to 0/,
  );
  const { opened } = await plan(dump, '--catalog', '--offer', 'burstable', '--reserve', 'none');
  expect(opened?.[0].node).toMatch(/^shop-t3a-/);
  expect((await restow('plan', dump, '--catalog', '--reserve', 'none', '--steps', 'none')).text).toMatch(
    /with your own COMMAND that adds a node: .* --open COMMAND /,
  );
});

test('the steps give a node group one new type, and say what a free mix adds', async () => {
  const zone = (name: string, requests: Record<string, string>) => [
    machine(name, 'r6i.8xlarge', { [GROUP]: 'shop', [ZONE]: name }),
    ...deployment(name, [name], requesting(requests, { nodeSelector: { [ZONE]: name } })),
  ];
  const dump = file(list(zone('a', { cpu: '7', memory: '2Gi' }), zone('b', { cpu: '1', memory: '50Gi' })));
  const created = ({ groupChanges = [] }: Pick<Report, 'groupChanges'>) =>
    new Set(groupChanges.flatMap(({ action, instanceType }) => (action === 'create' ? instanceType : [])))
      .size;
  const { steps, freeMix } = await report(dump);
  const { flags, monthlyCost } = steps[1];
  expect([flags, created(steps[1])]).toEqual([['--catalog', '--types-per-group', '1'], 1]);
  expect((await report(dump, ...flags, '--steps', 'none')).monthlyBill.after).toBe(monthlyCost);
  const mixed = await report(dump, '--catalog', '--steps', 'arm');
  expect(created(mixed)).toBeGreaterThan(1);
  expect(mixed.steps[1].flags).toEqual(['--arm']);
  expect(Number(freeMix?.monthlySaving)).toBeCloseTo(Number(monthlyCost) - Number(mixed.monthlyBill.after));
});

test('the flags of the step for restarts give its plan, on a type that only the unpinned pod needs', async () => {
  const scratch = { volumes: [{ name: 'cache', emptyDir: {} }] };
  const dump = file(
    list(
      machine('n1', 'r6i.16xlarge', { [GROUP]: 'shop' }),
      deployment('web', ['n1']),
      statefulSet('db', ['n1'], requesting({ cpu: '3', memory: '100Gi' }, scratch)),
    ),
  );
  const step = (await report(dump)).steps.find(({ id }) => id === 'restarts');
  expect(step).toMatchObject({ status: 'saves', flags: expect.arrayContaining(['--unpin']) });
  const { monthlyBill } = await report(dump, ...(step?.flags ?? []), '--steps', 'none');
  expect(monthlyBill.after).toBe(step?.monthlyCost);
});

test('the first step that opens nodes says so, when instance types alone save nothing', async () => {
  const dump = file(list(machine('n1', 'r6i.4xlarge', { [GROUP]: 'shop' }), statefulSet('db', ['n1'])));
  expect((await report(dump)).steps.slice(1, 3)).toMatchObject([
    { id: 'instance-types', status: 'no-saving' },
    {
      id: 'restarts',
      risk: '1 pod is briefly down. Pods move to 1 new node, whose CPU, network and disks may be slower.',
      requires: 'Create the node groups, or give apply a command that adds a node (--open).',
    },
  ]);
  expect((await restow('plan', dump, '-o', 'wide')).text).toContain('create 1 c6a.large in zone-a');
  expect((await restow('plan', dump, '-o', 'markdown')).text).toContain(
    '| New, like `shop` | `c6a.large` | `zone-a`: 0 to 1 |',
  );
});

test("a new group does not count toward the old one's minimum, and has its labels and taints", async () => {
  const taints = [{ key: 'team', value: 'shop', effect: 'NoSchedule' }];
  const large = machine('n1', 'r6i.4xlarge', { [GROUP]: 'shop', team: 'shop' });
  const spec = { nodeSelector: { team: 'shop' }, tolerations: [{ operator: 'Exists' }] };
  const dump = file(
    list({ ...large, spec: { ...(large['spec'] as object), taints } }, deployment('web', ['n1'], { spec })),
  );
  const { groupChanges = [], risks } = await report(
    dump,
    '--catalog',
    '--pool',
    `${GROUP}=shop:1`,
    '--reserve',
    'none',
    '--steps',
    'none',
  );
  expect(groupChanges).toMatchObject([
    { action: 'create', labels: { team: 'shop' }, taints: ['team=shop:NoSchedule'] },
    { action: 'resize', minimum: 0 },
  ]);
  expect(groupChangeText(groupChanges[1])).toContain('from 1 to 0, after lowering its minimum to 0');
  expect(risks?.[0].message).toBe('First lower the minimum size of shop to 0.');
});
