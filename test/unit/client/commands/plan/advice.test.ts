import { expect, test } from 'vitest';
import { nodesToRemove } from '../../../../../src/model/plan/removable.ts';
import { ErrorList } from '../../../../../src/model/values/error-list.ts';
import { prepareCluster } from '../../../../../src/planning/prepare.ts';
import { budget, controller, deployment, list, pod, statefulSet } from '../../../kubernetes/objects.ts';
import { big, harness, NO_RESERVE, priced, small, web } from '../harness.ts';

const { file, restow, plan, report } = harness(NO_RESERVE);
const SAFE = { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'true' };
const staticPod = pod('etcd-big', 'big', { annotations: { 'kubernetes.io/config.mirror': 'x' } });
const volume = (source: object, key: string, phase = 'Bound') => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'data' },
  status: { phase },
  spec: {
    ...source,
    persistentVolumeReclaimPolicy: 'Retain',
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: ['big'] }] }] },
    },
  },
});
const labelled = (key: string, value = '') => priced('big', 10, { labels: { [key]: value } });

test.each([
  ['kubeadm', [labelled('node-role.kubernetes.io/control-plane')]],
  ['RKE', [labelled('node-role.kubernetes.io/controlplane', 'true')]],
  ['etcd', [labelled('node-role.kubernetes.io/etcd', 'true')]],
  ['kOps', [labelled('kubernetes.io/role', 'master')]],
  ['MicroK8s', [labelled('node.kubernetes.io/microk8s-controlplane', 'microk8s-controlplane')]],
  [
    'a taint',
    [
      priced('big', 10, {
        spec: { taints: [{ key: 'node-role.kubernetes.io/master', effect: 'PreferNoSchedule' }] },
      }),
    ],
  ],
  ['a static pod', [big, staticPod]],
  [
    'an annotation',
    [priced('big', 10, { annotations: { 'cluster-autoscaler.kubernetes.io/scale-down-disabled': 'true' } })],
  ],
  ['a retained volume', [labelled('host', 'big'), volume({ local: {} }, 'host', 'Released')]],
  [
    'a local CSI volume',
    [
      labelled('topology.topolvm.io/node', 'big'),
      volume({ csi: { driver: 'topolvm.io' } }, 'topology.topolvm.io/node'),
    ],
  ],
])('a node marked by %s stays paid for, with or without replicas', async (_, marked) => {
  for (const pods of [[], web]) {
    const result = await plan(file(list(marked, small, pods)));
    expect([result.cost.before, result.cost.after, nodesToRemove(result)]).toEqual(['11', '10', ['small']]);
  }
});

test('a node that the plan fills is not offered for removal', async () => {
  const result = await plan(file(list(big, priced('small', 1), priced('spare', 5), web)));
  expect(result.returnable).toEqual([{ node: 'spare', pricePerHour: '5' }]);
  expect(nodesToRemove(result)).toEqual(['big', 'spare']);
});

test.each([
  { 'node-lifecycle': 'spot' },
  { lifecycle: 'Ec2Spot' },
  { 'node-role.kubernetes.io/spot-worker': 'true' },
])('%j marks a spot node', async (labels) => {
  expect((await plan(file(list(big, priced('small', 1, { labels }), web)))).slots).toEqual([]);
});

const owned = (apiVersion: string, kind: string, annotations = {}) => [
  pod('one', 'big', { metadata: controller(apiVersion, kind, 'one'), annotations }),
];
const operated = statefulSet('db', ['big'], {
  set: { metadata: controller('db.example/v1', 'Database', 'db') },
});
const scratch = { spec: { volumes: [{ name: 'tmp', emptyDir: {} }] } };
const rollout = (name: string) => [
  {
    ...web[1],
    metadata: { name, namespace: 'shop', ...controller('argoproj.io/v1alpha1', 'Rollout', 'web') },
    spec: web[0]['spec'],
  },
  pod(`${name}-0`, 'big', { labels: { app: 'web' }, metadata: controller('apps/v1', 'ReplicaSet', name) }),
];
const protectedFor = (duration: string) => [
  ...deployment('web', ['big'], {
    annotations: { 'karpenter.sh/do-not-disrupt': duration },
    status: { startTime: '2026-01-01T00:00:00Z' },
  }),
  pod('later', 'small', { status: { phase: 'Succeeded', startTime: '2026-01-01T02:00:00Z' } }),
];

test.each([
  ['kube-system', 'surge', deployment('dns', ['big'], { namespace: 'kube-system' })],
  [
    'an add-on',
    'surge',
    deployment('dns', ['big'], {
      deployment: { metadata: { labels: { 'addonmanager.kubernetes.io/mode': 'Reconcile' } } },
    }),
  ],
  [
    "GKE's packing profile",
    'surge',
    deployment('web', ['big'], { spec: { schedulerName: 'gke.io/optimize-utilization-scheduler' } }),
  ],
  ['a node with a Kruise daemon', 'surge', [...web, ...owned('apps.kruise.io/v1alpha1', 'DaemonSet')]],
  ['an Argo Rollout', 'surge', rollout('web-1')],
  ['an expired protection', 'surge', protectedFor('1h30m')],
  [
    'maxSurge 0',
    'recreate',
    deployment('web', ['big'], { deployment: { spec: { strategy: { rollingUpdate: { maxSurge: 0 } } } } }),
  ],
  [
    'an operator with a budget',
    'recreate',
    [...operated, budget('db', { maxUnavailable: 1, selector: { matchLabels: { app: 'db' } } })],
  ],
  [
    'an updated OnDelete set',
    'recreate',
    statefulSet('db', ['big'], {
      set: { spec: { updateStrategy: { type: 'OnDelete' } }, status: { currentRevision: 'r0' } },
    }),
  ],
  [
    'a set with an injected emptyDir',
    'recreate',
    [statefulSet('db', ['big'])[0], statefulSet('db', ['big'], scratch)[1]],
  ],
])('a pod of %s moves by %s', async (_, mode, objects) => {
  const { cost, slots } = await plan(file(list(big, small, objects)), '--allow-recreate');
  expect([cost.after, slots[0].moves[0].mode]).toEqual(['1', mode]);
});

test.each([
  ['a consenting custom owner', owned('x.example/v1', 'Thing', SAFE)],
  ['a ReplicationController', owned('v1', 'ReplicationController')],
])('a pod of %s, which apply cannot move, is planned only on request', async (_, objects) => {
  const dump = file(list(big, small, objects));
  const { plan: kept, blockers, warnings } = await report(dump, '--allow-recreate');
  expect(kept.slots.flatMap(({ moves }) => moves.map(({ from }) => from))).not.toContain('big');
  expect(blockers).toMatchObject([{ cause: 'unsupported', nodes: ['big'], workloads: ['shop/one'] }]);
  expect(warnings).toContainEqual(expect.objectContaining({ code: 'unsupported', subject: 'shop/one' }));
  const { cost, slots } = await plan(dump, '--allow-recreate', '--unpin', 'owner-unknown');
  expect([cost.after, slots[0].moves[0].mode]).toEqual(['1', 'recreate']);
});

test.each([
  ['job', owned('batch/v1', 'Job')],
  ['owner-unknown', owned('x.example/v1', 'Thing')],
  ['owner-operated', operated],
  ['empty-dir', statefulSet('db', ['big'], scratch)],
  ['do-not-disrupt', protectedFor('4h')],
  ['other-scheduler', deployment('web', ['big'], { spec: { schedulerName: 'mine' } })],
  ['local-volume', deployment('web', ['big'], { spec: { volumes: [{ name: 'v', hostPath: {} }] } })],
])('the pin %s is priced, lifted by its flag, and remembered by the plan', async (pin, objects) => {
  const dump = file(list(big, small, objects));
  const blocker = (await report(dump)).blockers.find(({ cause }) => cause === pin);
  expect(blocker).toMatchObject({
    nodes: ['big'],
    monthlyCost: '7300',
    workloads: [expect.stringMatching(/^shop/)],
  });
  // No flag is suggested whose moves apply would refuse.
  const isRefused = pin === 'job' || pin === 'owner-unknown';
  expect(blocker?.flags.length === 0).toBe(isRefused);
  const lifted = await plan(
    dump,
    ...(isRefused ? ['--unpin', pin, '--allow-recreate'] : (blocker?.flags ?? [])),
  );
  expect(lifted.cost.after).toBe('1');
  expect((await restow('check', file(lifted), dump)).code).toBe(0);
  expect((await restow('check', file({ ...lifted, assumptions: undefined }), dump)).code).toBe(1);
});

test.each([
  [
    'node-name',
    deployment('web', ['big'], {
      deployment: { spec: { template: { spec: { nodeName: 'big', containers: [] } } } },
    }),
  ],
  ['rollout-under-way', [...rollout('web-1'), ...rollout('web-2')]],
  ['owner-unknown', owned('apps/v1', 'ReplicaSet', SAFE)],
  ['bare-pod', [pod('one', 'big', { annotations: SAFE })]],
])('no flag lifts the fact %s', async (pin, objects) => {
  const { text } = await restow(
    'plan',
    file(list(big, small, objects)),
    '--allow-recreate',
    '--unpin',
    'owner-unknown',
    '-o',
    'wide',
  );
  expect(text).toMatch(
    new RegExp(
      `11 -> 10 .* 1 node \\(7,300 USD a month\\) kept[^(]*\\(${pin}\\)\\. [A-Z].*?\\. [A-Z][^(]*\\. That frees at most 1 node`,
    ),
  );
});

test('partial dumps are refused or named, with the command for a full one', async () => {
  expect(await restow('plan', file(list(big)))).toMatchObject({
    code: 2,
    err: expect.stringMatching(/no Pods.*kubectl get/),
  });
  expect((await restow('plan', file(list(big, web[2])), '-o', 'wide')).err).toMatch(
    /no Deployments, ReplicaSets.*kubectl get/,
  );
  const system = file(
    list(big, priced('small', 1), deployment('dns', ['big'], { namespace: 'kube-system' })),
  );
  expect(await restow('plan', system)).toMatchObject({
    code: 2,
    err: expect.stringMatching(/All pods are in the namespace kube-system.*kubectl get/),
  });
  const ownerless = file(list(big, priced('small', 1), web[2]));
  expect((await restow('plan', ownerless)).text).toMatch(/Next: the dump looks partial/);
  const [added] = deployment('fresh', ['big']);
  expect((await restow('plan', ownerless, '--add', file(added))).err).toContain(
    'the nodes may have less room',
  );
});

test('a large plan fits one screen, and -o wide lists every move', async () => {
  const names = Array.from({ length: 60 }, (_, i) => `ip-10-0-0-${i}.eu-central-1.compute.internal`);
  const args = [
    file(list(...names.map((name, i) => [priced(name, 1), ...deployment(`app${i}`, [name])]))),
    '--strategy',
    'heuristic',
  ];
  const { out } = await restow('plan', ...args);
  expect(out).toMatch(
    /^Save 32,850 USD a month \(75 %\): 43,800 today → 10,950\n\n {2}Remove 45 of 60 nodes by moving 45 pods/,
  );
  expect(out.split('\n').length, out).toBeLessThan(24);
  expect(
    out
      .slice(0, out.indexOf('Next'))
      .split('\n')
      .filter((line) => line.length > 80),
  ).toEqual([]);
  expect((await restow('plan', ...args, '-o', 'wide')).out.match(/surge +empties \S+$/gm)).toHaveLength(45);
});

test('a plan that apply would refuse is not recommended', async () => {
  const dump = file(list(big, small, owned('batch/v1', 'Job')));
  const { text, err } = await restow('plan', dump, '--unpin', 'job', '--allow-recreate');
  expect(text).toContain('apply cannot move Jobs or pods of custom owners');
  expect(err).toContain('shop/one: apply refuses a plan that moves a Job');
  expect(text).not.toContain('restow apply');
});

test.each([
  ['job', owned('batch/v1', 'Job')],
  ['owner-unknown', owned('x.example/v1', 'Thing')],
] as const)(
  'with the pin %s lifted, a dump warns of the moves and a live cluster excludes them',
  (pin, objects) => {
    const prepared = (isLive: boolean) =>
      prepareCluster(list(big, small, objects), { unpin: [pin], isLive }, new ErrorList()).snapshot;
    const warning = expect.objectContaining({ code: 'manual-move', subject: 'shop/one' });
    expect(prepared(false).warnings).toContainEqual(warning);
    expect(prepared(true).warnings ?? []).not.toContainEqual(warning);
    expect(prepared(true).defaults?.unsupported).toMatchObject([{ workload: 'shop/one' }]);
  },
);

test('with nothing to save, the first line says why, and the next command plans the step that saves', async () => {
  const dump = file(list(big, small, statefulSet('db', ['big'], scratch), statefulSet('cache', ['small'])));
  const { text } = await restow('plan', dump);
  expect(text).toMatch(/^Nothing to save as it is: pods that cannot move keep both nodes You pay 8,030 USD/);
  expect(text).toContain(
    '7,300 Allow restarts: 1 move, 1 pod briefly down, emptyDir data lost --allow-recreate --unpin empty-dir',
  );
  expect((await report(dump)).headline).toContain('The step "Allow restarts" saves 7,300 USD');
  expect(text).toMatch(
    /Next: plan the step "Allow restarts": restow plan \S+ (\\ )?--reserve (\\ )?none (\\ )?--allow-recreate (\\ )?--unpin/,
  );
});

test('with nothing to save, a limit on moves is named before the pods that cannot move', async () => {
  const nodes = ['a', 'b', 'c'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 8 } }));
  const workloads = [
    { name: 'db', movable: false, requests: { cpu: 1 }, replicas: { a: 1, b: 1 } },
    { name: 'web', requests: { cpu: 1 }, replicas: { c: 2 } },
  ];
  const { text } = await restow('plan', file({ nodes, workloads }), '--max-moves', '1');
  expect(text).toMatch(/^Nothing to save as it is: no node can be freed within the limit of 1 move /);
});

test.each([
  [
    ['--alpha', '0.6'],
    'The price of a move (--alpha) holds back a saving of 730 USD a month. Beyond that, pods that cannot move keep 2 of 3 nodes, and the price of a move (--alpha) keeps 1',
  ],
  [
    ['--alpha', '20'],
    'No saving is worth its moves: pods that cannot move keep 2 of 3 nodes, and the price of a move (--alpha) keeps 1',
  ],
  [
    ['--reserve', 'node-loss'],
    'Nothing to save as it is: pods that cannot move keep 2 of 3 nodes, and the reserve for node loss, or a placement rule, keeps 1',
  ],
])('beside pods that cannot move, the headline names what %s keeps', async (flags, headline) => {
  const nodes = ['a', 'b', 'c'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 8 } }));
  const workloads = [
    { name: 'db', movable: false, requests: { cpu: 4 }, replicas: { a: 1, b: 1 } },
    { name: 'web', requests: { cpu: 3 }, replicas: { c: 2 } },
  ];
  const snapshot = file({ nodes, workloads });
  expect((await plan(snapshot)).objective.moves).toBe(2);
  expect((await report(snapshot, ...flags)).headline).toBe(headline);
});

test('a search that ends early does not blame the limit on moves', async () => {
  const nodes = ['a', 'b', 'c'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 10 } }));
  const workloads = [
    { name: 'left', requests: { cpu: 6 }, replicas: { a: 1 } },
    { name: 'right', requests: { cpu: 4 }, replicas: { b: 1 } },
    { name: 'web', requests: { cpu: 1 }, replicas: { b: 2, c: 6 } },
  ];
  const flags = [file({ nodes, workloads }), '--max-moves', '3'];
  expect((await plan(...flags)).objective.moves).toBeGreaterThan(0);
  const { headline, plan: early } = await report(...flags, '--work-limit', '1');
  expect([early.objective.moves, early.binding]).toEqual([0, expect.arrayContaining(['maxMoves'])]);
  expect(headline).toMatch(/^Nothing to save as it is: the search found no plan, but one may save up to/);
});

test('each step builds on the steps in force, and the next command says what to change first', async () => {
  const offer = (kind: string, name: string, pricePerHour: number, capacityType = 'on-demand') => ({
    kind,
    pool: { name, count: 1, pricePerHour, capacityType, allocatable: { cpu: 4 } },
  });
  const snapshot = file({
    nodes: [{ name: 'a', pricePerHour: 10, allocatable: { cpu: 4 } }],
    workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { a: 2 } }],
    alternatives: {
      offers: [
        offer('standard', 'x86', 8),
        offer('spot', 'spot', 4, 'spot'),
        offer('arm', 'arm', 6),
        offer('arm', 'arm-spot', 2, 'spot'),
      ],
      spotCandidates: ['web'],
    },
  });
  const costs = async (...flags: string[]) =>
    (await report(snapshot, ...flags)).steps.map(({ monthlyCost }) => Number(monthlyCost) / 730);
  expect(await costs()).toEqual([10, 8, 8, Number.NaN, 4, 2]);
  expect(await costs('--spot')).toEqual([4, 4, 4, Number.NaN, 4, 2]);
  expect((await report(snapshot, '--spot')).next.message).toMatch(/^Annotate/);
  expect((await report(snapshot, '--arm')).next.message).toMatch(/^Build the images/);
});

test('a step does not carry --spot from a step that saved nothing', async () => {
  const pool = { count: 1, allocatable: { cpu: 4 } };
  const offers = [
    { kind: 'spot', pool: { ...pool, name: 'spot', pricePerHour: 11, capacityType: 'spot' } },
    { kind: 'arm', pool: { ...pool, name: 'arm', pricePerHour: 6 } },
  ];
  const snapshot = file({
    nodes: [{ name: 'a', pricePerHour: 10, allocatable: { cpu: 4 } }],
    workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { a: 2 } }],
    alternatives: { offers, spotCandidates: ['web'] },
  });
  expect((await report(snapshot)).steps.at(-1)).toMatchObject({
    status: 'saves',
    flags: ['--types-per-group', '1', '--arm'],
  });
});

test('a step that is the first to use an earlier permission names its risk', async () => {
  const offer = (kind: string, pricePerHour: number) => ({
    kind,
    pool: { name: kind, count: 1, pricePerHour, capacityType: 'spot', allocatable: { cpu: 4 } },
  });
  const snapshot = file({
    nodes: [{ name: 'a', pricePerHour: 10, allocatable: { cpu: 4 } }],
    workloads: [
      { name: 'web', requests: { cpu: 1 }, replicas: { a: 2 }, movable: false, movableReason: 'empty-dir' },
    ],
    alternatives: {
      offers: [offer('spot', 11), offer('arm', 2)],
      spotCandidates: ['web'],
      restartable: ['web'],
    },
  });
  const saving = (await report(snapshot)).steps.filter(({ status }) => status === 'saves');
  expect(saving.map(({ id }) => id)).toEqual(['arm']);
  expect(saving[0].risk).toMatch(/arm64.*emptyDir data is lost in 2 pods.*reclaim spot nodes/);
  expect(saving[0].requires).toContain('restow.dev/spot');
});
