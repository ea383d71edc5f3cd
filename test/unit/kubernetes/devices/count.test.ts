import { describe, expect, test } from 'vitest';
import { report, toSnapshot } from '../../../../client/library.ts';
import { Pseudonyms } from '../../../../client/planner/pseudonyms/pseudonyms.ts';
import { anonymized } from '../../../../client/planner/pseudonyms/snapshot.ts';
import { prune } from '../../../../src/kubernetes/input/prune.ts';
import { ErrorList } from '../../../../src/model/values/error-list.ts';
import { prepareCluster } from '../../../../src/planning/prepare.ts';
import { reported } from '../../planning/advised.ts';
import { machine, nodePool, POOL } from '../machines.ts';
import { converted, deployment, list, pod, reasonsOf, warningsOf } from '../objects.ts';
import {
  attribute,
  cards,
  cel,
  claim,
  claimTemplate,
  DRIVER,
  deviceClass,
  type Form,
  GPU,
  gpuNodes,
  model,
  oneOnEach,
  podSpec,
  slice,
  taintRule,
  wanting,
} from './objects.ts';

type Json = Record<string, unknown>;

const FOUR = 'n1 n2 n3 n4';
const QUICK = { workLimit: 10_000, steps: [] };
const CLAIMING: Form[] = ['template', 'extended'];
const KARPENTER = { labels: { [POOL]: 'main' } };

const dump = (...objects: (Json | Json[])[]) => list(deviceClass(), ...objects);
const savingOf = async (objects: unknown, options = {}) =>
  Math.round(Number((await reported(objects, { ...QUICK, ...options })).monthlySaving));
/** The devices that each node offers in the snapshot. */
const offers = (objects: unknown) =>
  Object.fromEntries(
    converted(objects).snapshot.nodes.map(({ name, allocatable }) => [
      name,
      Number(Object.entries(allocatable).find(([resource]) => resource.endsWith('/gpu'))?.[1] ?? 0),
    ]),
  );
const pinsOf = (objects: unknown, workload = 'shop/on-n1') => reasonsOf(converted(objects), workload);
const without = (objects: Json[], ...kinds: string[]) =>
  objects.filter(({ kind }) => !kinds.includes(`${kind}`));
const quota = (hard: Json, used = hard) => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'gpus', namespace: 'shop' },
  spec: { hard },
  status: { hard, used },
});

test.each([...CLAIMING, 'plugin'] as Form[])(
  'four nodes with one card in use each save the same, in the form %s',
  async (form) => {
    expect(await savingOf(dump(gpuNodes(FOUR, { form }), oneOnEach(FOUR, { form })))).toBe(8281);
  },
);

test('Karpenter adds no node for a claim, so the reserve stays, and the report counts on no new node', async () => {
  const objects = dump(gpuNodes(FOUR, KARPENTER), nodePool(), oneOnEach(FOUR));
  expect(await savingOf(objects)).toBe(8281);
  const { resilience, nodesToRemove } = await report(objects, { ...QUICK, reserve: 'none' });
  expect([nodesToRemove.length, resilience.nodeLoss.after, resilience.nodeLoss.autoscaled]).toEqual([
    3,
    1,
    undefined,
  ]);
});

test('more kinds in use than a snapshot can hold leave the pods pinned, and the cluster readable', () => {
  const names = Array.from({ length: 66 }, (_, i) => `n${i}`);
  const nodes = names.flatMap((name, i) => gpuNodes(name, { cards: cards(1, { memory: `${1000 + i}Mi` }) }));
  const objects = dump(nodes, oneOnEach(names.join(' ')));
  expect(pinsOf(objects)).toEqual(['devices-uncounted']);
  expect(JSON.stringify(toSnapshot(objects).snapshot)).not.toContain('dra-');
});

test('new nodes offer no devices', async () => {
  const { snapshot } = toSnapshot(dump(gpuNodes(FOUR, KARPENTER), nodePool(), oneOnEach(FOUR)), {
    estimatePrices: true,
  });
  expect(JSON.stringify(snapshot.nodes)).toContain('dra-');
  expect(JSON.stringify(snapshot.alternatives?.offers)).not.toContain('dra-');
  const { plan } = await report(
    snapshot,
    { ...QUICK, drain: { nodes: FOUR.split(' ') } },
    { catalog: true, offer: ['gpu'] },
  );
  expect(plan.slots).toEqual([]);
});

describe('the kind of a device', () => {
  const drained = async (...objects: Json[][]) =>
    (await reported(dump(...objects), { ...QUICK, drain: { nodes: ['n1'] } })).plan.slots.flatMap(
      ({ moves }) => moves.map(({ to }) => to),
    );
  const newer = gpuNodes('n2', { cards: cards(4, { version: '590.44.1' }) });

  test('ignores an attribute until a selector names it', async () => {
    const devices = wanting(1, cel(`${attribute('driverVersion')}.isLessThan(semver('590.0.0'))`));
    expect(await drained(gpuNodes('n1'), newer, oneOnEach('n1'))).toEqual(['n2']);
    expect(await drained(gpuNodes('n1'), newer, oneOnEach('n1', { devices }))).toEqual([]);
    expect(await drained(gpuNodes('n1 n3'), newer, oneOnEach('n1', { devices }))).toEqual(['n3']);
  });

  test('includes the capacity', async () => {
    expect(
      await drained(gpuNodes('n1'), gpuNodes('n2', { cards: cards(4, { memory: '16Gi' }) }), oneOnEach('n1')),
    ).toEqual([]);
  });

  test.each([1, 4])(
    'is not split by a selector for one of %i cards, which pins only its own pod',
    (count) => {
      const devices = wanting(1, cel(`${attribute('uuid')} == 'GPU-n1-0'`));
      const answer = converted(
        dump(gpuNodes(FOUR, { cards: cards(count) }), oneOnEach('n1', { devices }), oneOnEach('n2 n3')),
      );
      expect(['n1', 'n2'].map((node) => reasonsOf(answer, `shop/on-${node}`))).toEqual([
        ['device-selector'],
        [],
      ]);
      const kinds = answer.snapshot.nodes.flatMap(({ allocatable }) =>
        Object.keys(allocatable).filter((key) => key.startsWith('dra-')),
      );
      expect(new Set(kinds).size).toBe(1);
    },
  );

  test('differs between the replicas of one owner, and each needs only its own', () => {
    const { snapshot } = converted(
      dump(
        gpuNodes('n1'),
        gpuNodes('n2', { cards: cards(4, { memory: '16Gi' }) }),
        model('llm', 'n1:0 n2:0'),
      ),
    );
    expect(
      snapshot.workloads.map(
        ({ requests }) => Object.keys(requests).filter((key) => key.startsWith('dra-')).length,
      ),
    ).toEqual([1, 1]);
  });
});

describe('a pod stays', () => {
  const [request] = wanting()['requests'] as Json[];
  const exactly = request['exactly'] as Json;

  test.each([
    [
      'asks for all cards',
      { requests: [{ name: 'gpu', exactly: { deviceClassName: DRIVER, allocationMode: 'All' } }] },
    ],
    ['has several choices', { requests: [{ name: 'gpu', firstAvailable: [{ name: 'any', ...exactly }] }] }],
    ['has a config', { ...wanting(), config: [{ opaque: { driver: DRIVER, parameters: {} } }] }],
    ['has constraints', { ...wanting(), constraints: [{ matchAttribute: `${DRIVER}/type` }] }],
    ['has tolerations', wanting(1, { tolerations: [{ operator: 'Exists' }] })],
    ['asks for a capacity', wanting(1, { capacity: { requests: { memory: '1Gi' } } })],
    ['has an unknown field', wanting(1, { later: true })],
    ['has the form of v1beta1', { requests: [{ name: 'gpu', ...exactly }] }],
  ])('if its claim %s, and its card stays taken', (_, devices) => {
    const objects = dump(gpuNodes('n1 n2'), oneOnEach('n1', { devices }).map(prune), oneOnEach('n2'));
    expect([pinsOf(objects), offers(objects)]).toEqual([['claim-unsupported'], { n1: 3, n2: 4 }]);
  });

  test('if its claim is shared, or its class has a config', () => {
    const shared = deployment('on-n1', ['n1'], {
      spec: { resourceClaims: [{ name: 'gpu', resourceClaimName: 'all-gpu' }] },
    });
    const configured = prune(deviceClass({ config: [{ opaque: { driver: DRIVER, parameters: {} } }] }));
    expect(pinsOf(dump(gpuNodes('n1 n2'), shared, claim('all', 'n1', [0])))).toEqual(['claim-unsupported']);
    expect(pinsOf(list(configured, gpuNodes('n1 n2'), oneOnEach('n1')))).toEqual(['claim-unsupported']);
  });

  test('if its selector may read any attribute', () => {
    const devices = wanting(1, cel(`device.attributes['${DRIVER}'].exists(key, key == 'x')`));
    expect(pinsOf(dump(gpuNodes('n1 n2'), oneOnEach('n1', { devices })))).toEqual(['device-selector']);
  });

  test('if its replacement would get another claim, or none', () => {
    const withOwner = (form: Form, spec: Json) =>
      oneOnEach('n1', { form }).map((each) =>
        each['kind'] === 'Deployment'
          ? { ...each, spec: { replicas: 1, template: { metadata: {}, spec } } }
          : each,
      );
    const renamed = { ...deviceClass(), metadata: { name: 'other' } };
    for (const objects of [
      dump(oneOnEach('n1', { template: wanting(4) })),
      dump(oneOnEach('n1', { template: null })),
      dump(withOwner('template', podSpec('larger', 'template'))),
      dump(withOwner('extended', podSpec('on-n1', 'extended', 2))),
      list(renamed, oneOnEach('n1')),
      list(deviceClass({ extendedResourceName: undefined }), oneOnEach('n1', { form: 'extended' })),
    ])
      expect(pinsOf(list(objects['items'] as Json[], gpuNodes('n1 n2')))).toEqual(['claim-changed']);
  });

  test.each([
    `${DRIVER}.deviceclass.resource.k8s.io/devices`,
    'count/resourceclaims.resource.k8s.io',
    `requests.${GPU}`,
    `requests.deviceclass.resource.kubernetes.io/${DRIVER}`,
  ])('unless a quota on %s has room for all replacements, and pods without claims move', (key) => {
    for (const form of CLAIMING) {
      const under = (hard: string) =>
        converted(
          dump(
            gpuNodes('n1 n2'),
            oneOnEach('n1 n2', { form }),
            deployment('web', ['n1']),
            quota({ [key]: hard }, { [key]: '2' }),
          ),
        );
      const pins = [under('3'), under('4')].map((answer) =>
        ['shop/on-n1', 'shop/web'].flatMap((name) => reasonsOf(answer, name)),
      );
      expect(pins).toEqual([['quota'], []]);
    }
  });
});

test('a quota on devices changes nothing in a cluster without claims', async () => {
  const web = FOUR.split(' ').flatMap((name) => [
    machine(name, 'm5.xlarge'),
    ...deployment(`on-${name}`, [name]),
  ]);
  const key = `${DRIVER}.deviceclass.resource.k8s.io/devices`;
  expect([
    await savingOf(list(web)),
    await savingOf(list(web, quota({ [key]: '8' }, { [key]: '0' }))),
  ]).toEqual([140, 140]);
});

describe('a node offers', () => {
  const beside = (...objects: (Json | Json[])[]) => dump(gpuNodes('n2'), oneOnEach('n2'), ...objects);
  const flawed = (more: Json) => gpuNodes('n1', { cards: [{}, { more }] });
  const plugin = (resource: string) => [
    machine('n1', 'g5.12xlarge', {}, { [resource]: '4' }),
    slice('n1', cards(4)),
  ];

  test.each([
    ['of several kinds', gpuNodes('n1', { cards: [{}, { memory: '16Gi' }] })],
    ['that a device plugin lists too', plugin(GPU)],
    ['that a device plugin lists as partitions', plugin('nvidia.com/mig-1g.5gb')],
    [
      'of an incomplete pool',
      gpuNodes('n1', { slice: { pool: { name: 'n1', generation: 1, resourceSliceCount: 2 } } }),
    ],
    ['with partitions', flawed({ consumesCounters: [] })],
    ['that can be shared', flawed({ allowMultipleAllocations: true })],
    ['with an unknown field', flawed({ later: true })],
  ])('no devices %s', (_, n1) => {
    const objects = beside(n1, oneOnEach('n1'));
    expect([pinsOf(objects), offers(objects)]).toEqual([['devices-uncounted'], { n1: 0, n2: 4 }]);
  });

  test('no devices while the claim of one of its pods is missing, unless that pod is terminating', () => {
    const lacking = without(model('late', 'n1:1'), 'ResourceClaim');
    const leaving = lacking.map((each) =>
      each['kind'] === 'Pod'
        ? { ...each, metadata: { ...(each['metadata'] as Json), deletionTimestamp: '2027-01-01T00:00:00Z' } }
        : each,
    );
    const [missing, released] = [lacking, leaving].map((late) =>
      beside(gpuNodes('n1'), oneOnEach('n1'), late),
    );
    expect([pinsOf(missing), offers(missing)['n1'], pinsOf(released), offers(released)['n1']]).toEqual([
      ['resource-claims'],
      0,
      [],
      4,
    ]);
  });

  test('only the newest generation of its pool', () => {
    const newest = {
      ...slice('n1', cards(2), { pool: { name: 'n1', generation: 2, resourceSliceCount: 1 } }),
      metadata: { name: 'new' },
    };
    expect(offers(beside(gpuNodes('n1'), newest))['n1']).toBe(2);
  });

  test.each([
    ['a claim without a pod', claim('gone', 'n1', [0, 1]), 2],
    [
      'admin access',
      claim('monitor', 'n1', [0, 1], wanting(2, { adminAccess: true }), { adminAccess: true }),
      4,
    ],
    ['a taint on one card', taintRule({ pool: 'n1', device: 'gpu-2' }), 3],
    ['a taint on its pool', taintRule({ driver: DRIVER, pool: 'n1' }), 0],
    ['a taint without effect', taintRule({}, 'None'), 4],
    ['a taint rule without a selector', taintRule(undefined), 4],
  ])('the cards that %s leaves', (_, object, count) => {
    expect(offers(beside(gpuNodes('n1'), object))['n1']).toBe(count);
  });
});

describe.each(CLAIMING)('pods that do not run yet, in the form %s,', (form) => {
  const metadata = { name: 'train', namespace: 'shop' };
  const waiting: Record<string, (spec: Json) => Json[]> = {
    pending: (spec) => [pod('train', undefined, { spec, status: { phase: 'Pending' } })],
    CronJob: (spec) => [
      {
        apiVersion: 'batch/v1',
        kind: 'CronJob',
        metadata,
        spec: { jobTemplate: { spec: { template: { spec } } } },
      },
    ],
    asleep: (spec) => [
      ...deployment('train', [], { spec }),
      {
        apiVersion: 'autoscaling/v2',
        kind: 'HorizontalPodAutoscaler',
        metadata,
        spec: {
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'train' },
          maxReplicas: 2,
        },
      },
    ],
    buffer: (spec) => [
      { apiVersion: 'v1', kind: 'PodTemplate', metadata, template: { spec } },
      {
        apiVersion: 'autoscaling.x-k8s.io/v1beta1',
        kind: 'CapacityBuffer',
        metadata,
        spec: { podTemplateRef: { name: 'train' }, replicas: 1 },
      },
    ],
  };
  const cluster = (how: Form, kind: string, parts = {}) =>
    dump(
      gpuNodes(FOUR, { form: how, ...parts }),
      oneOnEach(FOUR, { form: how }),
      waiting[kind](podSpec('train', how, 3)),
      claimTemplate('train', wanting(3)),
    );

  test.each(Object.keys(waiting))('keep their room as with the device plugin: %s', async (kind) => {
    const savings = [
      await savingOf(cluster(form, kind), { reserve: 'none' }),
      await savingOf(cluster('plugin', kind), { reserve: 'none' }),
    ];
    expect(savings).toEqual([8281, 8281]);
  });

  test.each(['CronJob', 'asleep'])('keep their room under Karpenter: %s', async (kind) => {
    expect(await savingOf(cluster(form, kind, KARPENTER), { reserve: 'none' })).toBe(8281);
  });

  test.each(Object.keys(waiting))('keep all pins if their kind is unknown: %s', (kind) => {
    const picky = { devices: wanting(1, cel(`${attribute('productName')} == 'A10G'`)) };
    const objects = dump(
      gpuNodes(FOUR),
      oneOnEach(FOUR, picky),
      waiting[kind](podSpec('train', form, 3)),
      claimTemplate('train', wanting(3)),
    );
    expect([pinsOf(objects), offers(objects)['n1']]).toEqual([['devices-awaited'], 0]);
  });

  test('fit on the cards that the pods they replace give up', () => {
    const added = (name: string) => {
      const [manifest] = deployment(name, ['any'], { spec: podSpec('large', form, 4) });
      const spec = { ...(manifest['spec'] as Json), strategy: { type: 'Recreate' } };
      const manifests = { objects: [{ ...manifest, spec }, claimTemplate('large', wanting(4))] };
      const { snapshot } = prepareCluster(
        dump(gpuNodes('n1'), oneOnEach('n1', { form })),
        { manifests },
        new ErrorList(),
      );
      const [[resource, asked]] = Object.entries(
        snapshot.workloads.find(({ pending }) => pending)?.requests ?? {},
      ).filter(([key]) => key.startsWith('dra-'));
      return [asked, snapshot.nodes[0].allocatable[resource], snapshot.workloads.length];
    };
    expect([added('on-n1'), added('other')]).toEqual([
      ['4', '4', 1],
      ['4', '4', 2],
    ]);
  });
});

test('the spare node for pods that stay has no card in use, and keeps all of them free', async () => {
  const objects = dump(gpuNodes('n1 n2 n3'), oneOnEach('n1', { template: null }), oneOnEach('n2'));
  expect([
    offers(objects),
    converted(objects).snapshot.nodes.map(({ removableReason }) => removableReason),
  ]).toEqual([{ n1: 3, n2: 4, n3: 0 }, [undefined, undefined, 'capacity-buffer']]);
});

test.each(['ResourceClaim', 'ResourceSlice', 'DeviceClass'])(
  'without the kind %s, the pods stay, and a warning says what to add',
  (kind) => {
    const objects = [deviceClass(), ...gpuNodes('n1 n2')];
    const answer = converted(list(without([...objects, ...oneOnEach('n1')], kind)));
    expect(reasonsOf(answer, 'shop/on-n1')).toEqual(['resource-claims']);
    expect(warningsOf(answer, 'devices-unknown')).toEqual([
      expect.stringContaining('resourceclaims.resource.k8s.io'),
    ]);
    expect(
      warningsOf(converted(list(without(objects, kind), deployment('web', ['n1']))), 'devices-unknown'),
    ).toEqual([]);
  },
);

test("pruning drops a driver's parameters and the addresses of devices", () => {
  const config = [{ opaque: { driver: DRIVER, parameters: { key: 'secret' } } }];
  const held = claim('llm', 'n1', [0], { ...wanting(), config });
  const status = {
    devices: [{ networkData: { ips: ['secret'] } }],
    allocation: { devices: { results: [], config } },
  };
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': 'secret' };
  const pruned = [
    { ...held, metadata: { annotations }, status },
    claimTemplate('llm', { ...wanting(), config }),
    deviceClass({ config }),
  ].map(prune);
  expect(JSON.stringify(pruned)).not.toContain('secret');
  expect(pruned.map((each) => JSON.stringify(each).includes('"config":[{}]'))).toEqual([true, true, true]);
  expect(pruned.map(prune)).toEqual(pruned);
});

test('pseudonyms leave no name of a template, a waiting pod or a model', () => {
  const picky = { devices: wanting(1, cel(`${attribute('productName')} == 'secret'`)) };
  const objects = [
    gpuNodes('n1 n2', { cards: cards(2, { model: 'secret' }) }),
    model('secret', 'n1:0', picky),
  ];
  for (const more of [[], [pod('secret-job', undefined, { spec: podSpec('secret-job', 'template') })]])
    expect(
      JSON.stringify(anonymized(toSnapshot(dump(...objects, more)).snapshot, new Pseudonyms())),
    ).not.toContain('secret');
});

describe("a claim that may be older than its class's selectors", () => {
  const at = (day: number) => `2027-01-0${day}T00:00:00Z`;
  const dated = (objects: Json[], metadata: Json, kind = 'ResourceClaim') =>
    objects.map((each) =>
      each['kind'] === kind ? { ...each, metadata: { ...(each['metadata'] as Json), ...metadata } } : each,
    );
  const edit = (day: number, field = 'f:selectors') => ({
    time: at(day),
    fieldsV1: { 'f:spec': { [field]: {} } },
  });
  const edited = (...managedFields: Json[]) => ({ generation: 2, managedFields });
  /** The claim on n1 is of day 3, and one on n2 of day 5. */
  const pinsUnder = (metadata: Json, newer?: string) => {
    const objects = [
      ...dated([deviceClass()], { creationTimestamp: at(1), ...metadata }, 'DeviceClass'),
      ...gpuNodes('n1'),
      ...gpuNodes('n2', { cards: cards(4, { memory: newer ?? '24Gi' }) }),
      ...dated(oneOnEach('n1'), { creationTimestamp: at(3) }),
      ...(newer ? dated(oneOnEach('n2'), { creationTimestamp: at(5) }) : []),
    ];
    return pinsOf(list(objects.map(prune)));
  };

  test.each([
    ['edited later', edited(edit(4))],
    ['replaced, and then edited', { creationTimestamp: at(4), generation: 2 }],
    ['replaced', { creationTimestamp: at(4) }],
  ])('pins its pod if the class was %s', (_, metadata) => {
    expect(pinsUnder(metadata)).toEqual(['claim-changed']);
  });

  test('pins its pod apart if the dump hides when the class was edited', () => {
    expect(pinsUnder({ generation: 2 })).toEqual(['class-edited']);
  });

  test('proves its kind if only other fields were edited later', () => {
    expect(pinsUnder(edited(edit(2), edit(4, 'f:extendedResourceName')))).toEqual([]);
  });

  test('lets its pod move once a newer claim holds the same kind', () => {
    expect(pinsUnder(edited(edit(4)), '24Gi')).toEqual([]);
    expect(pinsUnder(edited(edit(4)), '80Gi')).toEqual(['claim-changed']);
  });
});
