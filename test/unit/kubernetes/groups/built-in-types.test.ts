import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { nodeGroupChanges } from '../../../../src/kubernetes/groups/changes.ts';
import { builtInType, builtInTypes } from '../../../../src/kubernetes/machines/built-in.ts';
import { archOfType, cloudOfType, specialKindOf } from '../../../../src/kubernetes/machines/names.ts';
import { ErrorList } from '../../../../src/model/values/error-list.ts';
import { prepareCluster } from '../../../../src/planning/prepare.ts';
import { withPermissions } from '../../../../src/planning/solve-request.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { AWS, is, machine, nodePool, offered, POOL, requesting, TYPE, ZONE } from '../machines.ts';
import { converted, deployment, list, warningsOf } from '../objects.ts';

test.each([
  ['m7i.2xlarge', 8, 32, '0.4032', 'amd64'],
  ['c7g.medium', 1, 2, '0.0362', 'arm64'],
  ['t3.small', 2, 2, '0.0208', 'amd64'],
  ['Standard_E96as_v5', 96, 672, '5.4240', 'amd64'],
  ['standard_d4ps_v5', 4, 16, '0.1540', 'arm64'],
  ['Standard_D4ps_v6', 4, 16, '0.1404', 'arm64'],
  ['Standard_E96ps_v6', 96, 672, '4.4256', 'arm64'],
  ['Standard_D4as_v7', 4, 16, '0.1816', 'amd64'],
  ['Standard_E64as_v4', 64, 512, '4.0320', 'amd64'],
  ['Standard_NC4as_T4_v3', 4, 28, '0.5260', 'amd64'],
  ['Standard_NC40ads_H100_v5', 40, 320, '6.9800', 'amd64'],
  ['g6e.xlarge', 4, 32, '1.8610', 'amd64'],
  ['p5.48xlarge', 192, 2048, '55.0400', 'amd64'],
  ['c4-standard-2', 2, 7, '0.0969', 'amd64'],
  ['e2-medium', 2, 4, '0.0335', 'amd64'],
  ['n2-custom-6-12288', 6, 12, '0.2525', 'amd64'],
])('%s', (name, ...expected) => {
  const { cpu, memoryGi, price = 0 } = builtInType(name) ?? {};
  expect([cpu, memoryGi, price.toFixed(4), archOfType(name)]).toEqual(expected);
});

test('the naming rules agree with the facts of every type', () => {
  for (const { name, cloud, cpuMaker = 'intel', memoryGi, price } of builtInTypes())
    expect([cloudOfType(name), archOfType(name), memoryGi > 0 && price > 0], name).toEqual([
      cloud,
      ['intel', 'amd'].includes(cpuMaker) ? 'amd64' : 'arm64',
      true,
    ]);
});

test('known types get their list price, and estimates fill the gaps of a price file in USD', () => {
  const objects = list(machine('n1', 'c6a.xlarge'), machine('n2', 'r6i.large'), machine('n3', 'own'));
  const given = { estimatePrices: true, prices: [{ instanceType: 'c6a.xlarge', pricePerHour: 0.1 }] };
  const answer = converted(objects, given);
  expect(answer.snapshot.nodes.map(({ pricePerHour }) => pricePerHour)).toEqual(['0.1', '0.126', '0.192']);
  expect(answer.snapshot.assumptions).toEqual({ estimatedPrices: true });
  expect(warningsOf(answer, 'price-estimated')).toHaveLength(2);
  expect(warningsOf(converted(objects, { ...given, currency: 'EUR' }), 'no-price')).toHaveLength(2);
});

const names = Array.from({ length: 30 }, (_, i) => `n${i}`);
const fleet = (type: string, labels = {}) => [
  names.map((name, i) => machine(name, type, { [ZONE]: `zone-${i % 3}`, ...labels })),
  deployment('web', names, requesting({ cpu: '3', memory: '5Gi' })),
];

test.each(['m5.2xlarge', 'Standard_D8s_v3', 'n2-standard-8'])(
  '%s gets a few dozen ordinary offers of its cloud',
  (type) => {
    const { pools, types, notes } = offered(fleet(type));
    expect(pools.length).toBeGreaterThan(8);
    expect(pools.length).toBeLessThanOrEqual(36);
    expect(
      new Set(types.map((name) => `${cloudOfType(name)} ${archOfType(name)} ${specialKindOf(name)}`)),
    ).toEqual(new Set([`${cloudOfType(type)} amd64 undefined`]));
    expect(pools.filter(({ capacityType }) => capacityType)).toEqual([]);
    expect(notes).toMatch(/estimated from list prices in \S+ of 20\d\d-/);
  },
);

test('burstable and Arm types come on request', () => {
  expect(offered(fleet('m5.2xlarge'), undefined, { burstable: true }).types).toContain('t3a.xlarge');
  const { types, notes } = offered(fleet('m5.2xlarge'), undefined, { arm: true });
  expect(types).toContain('c6g.xlarge');
  expect(notes).toContain('arm64 images');
});

test('no spot type can hold more than a third of the load', () => {
  const spot = offered(fleet('m5.2xlarge'), undefined, { spot: true }).pools.filter(
    ({ capacityType }) => capacityType,
  );
  const byType = Map.groupBy(spot, ({ labels }) => labels?.[TYPE] ?? '');
  expect(byType.size).toBeGreaterThan(5);
  for (const [type, pools] of byType) {
    const count = pools.reduce((sum, pool) => sum + pool.count, 0);
    expect(count === 1 || count * (builtInType(type)?.cpu ?? 0) <= 60, type).toBe(true);
  }
});

test('an old generation is offered only where nothing newer is allowed', () => {
  const generations = (...requirements: ReturnType<typeof is>[]) =>
    new Set(
      offered([...fleet('m6i.2xlarge', { [POOL]: 'main' }), nodePool(requirements)]).types.map(
        (name) => name[1],
      ),
    );
  expect(generations()).not.toContain('5');
  expect(generations(is(`${AWS}generation`, 'In', '5'))).toEqual(new Set(['5']));
});

test('two idle large nodes become two small ones, and the node groups to change are listed', async () => {
  const group = { 'eks.amazonaws.com/nodegroup': 'shop' };
  const objects = list(
    ['n1', 'n2'].map((name) => machine(name, 'r6i.4xlarge', group)),
    deployment('web', ['n1', 'n2'], requesting({ cpu: '1500m', memory: '2Gi' })),
  );
  const prepared = prepareCluster(objects, { estimatePrices: true }, new ErrorList());
  const { snapshot, options } = withPermissions(
    { snapshot: prepared.snapshot, options: { reserve: 'none' } },
    { catalog: true },
  );
  const { plan } = await solve(snapshot, options, createEngine(loadHighs), 'test');
  expect(plan.cost).toMatchObject({ before: '2.016', after: '0.153' });
  const common = { group: 'shop', zone: 'zone-a', capacityType: 'on-demand' };
  expect(nodeGroupChanges(plan, snapshot)).toEqual([
    { ...common, action: 'create', instanceType: 'c6a.large', before: 0, after: 2 },
    { ...common, action: 'resize', instanceType: 'r6i.4xlarge', before: 2, after: 0 },
  ]);
});

test("a GPU type's list price includes its cards", () => {
  const objects = list(machine('n1', 'Standard_NC4as_T4_v3', {}, { 'nvidia.com/gpu': '1' }));
  expect(converted(objects, { estimatePrices: true }).snapshot.nodes).toMatchObject([
    { pricePerHour: '0.526', priceSource: 'built-in' },
  ]);
});

test('pods that select a ComputeClass get no other type', () => {
  const fast = { 'cloud.google.com/compute-class': 'fast' };
  const typesFor = (nodeSelector = {}) => {
    const { pools } = offered([
      names.map((name) => machine(name, 'c4-standard-4', fast)),
      deployment('web', names, requesting({ cpu: '3' }, { nodeSelector })),
    ]);
    const open = pools.filter(({ labels = {} }) => Object.keys(nodeSelector).every((key) => key in labels));
    return [...new Set(open.map(({ labels }) => labels?.[TYPE]))];
  };
  expect(typesFor(fast)).toEqual(['c4-standard-4']);
  expect(typesFor().length).toBeGreaterThan(1);
});
