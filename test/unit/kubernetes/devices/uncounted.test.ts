import { describe, expect, test } from 'vitest';
import { screenAdvice, screenTop } from '../../../../client/terminal/first-screen.ts';
import { prune } from '../../../../src/kubernetes/input/prune.ts';
import { reported } from '../../planning/advised.ts';
import { machine, nodePool, POOL } from '../machines.ts';
import { converted, list, reasonsOf } from '../objects.ts';
import {
  attribute,
  cards,
  cel,
  deviceClass,
  GPU,
  gpuNodes,
  model,
  oneOnEach,
  slice,
  wanting,
} from './objects.ts';

const FOUR = 'n1 n2 n3 n4';
const dump = (...objects) => list([deviceClass(), ...objects.flat(2)].map(prune));
const reportOn = (objects, options = {}) => reported(objects, { workLimit: 10_000, ...options });
const screenOf = (found) =>
  [...screenTop(found, 500).map(({ text }) => text), ...screenAdvice(found, 500).flat()].join('\n');
const tainted = (effect) => ({ more: { taints: [{ key: 'gpu.nvidia.com/xid', effect }] } });
const busy = (nodes, count = 4) =>
  nodes
    .split(' ')
    .map((node) => model(`on-${node}`, Array.from({ length: count }, (_, i) => `${node}:${i}`).join(' ')));
const withPlugin = (name, labels = {}, type = 'g5.12xlarge') => [
  machine(name, type, labels, { [GPU]: '4' }),
  slice(name, cards(4)),
];
const UNTESTED = 'Restow cannot tell whether enough devices remain';

describe('the spare of two full nodes', () => {
  const beside = (...spares) => reportOn(dump(gpuNodes('n1 n2'), busy('n1 n2', 3), ...spares));

  test.each([
    ['an informational taint', gpuNodes('n3', { cards: [tainted('None'), ...cards(3)] })],
    ['one broken card', gpuNodes('n3', { cards: [tainted('NoSchedule'), ...cards(3)] })],
  ])('stays with %s, and counts as room', async (_, spare) => {
    const { nodesToRemove, resilience } = await beside(spare);
    expect([nodesToRemove, resilience.nodeLoss.after, resilience.uncounted]).toEqual([[], 0, undefined]);
  });

  test.each([
    ['a device plugin', withPlugin('n3')],
    ['no slice', [machine('n3', 'g5.12xlarge')]],
    ['cards of two sizes', gpuNodes('n3', { cards: [{ memory: '16Gi' }, ...cards(3)] })],
    ['cards of an unproven kind', gpuNodes('n3', { cards: cards(4, { memory: '23Gi' }) })],
    ['a plugin under Karpenter', [...withPlugin('n3', { [POOL]: 'main' }), nodePool()]],
  ])('stays with %s, and is no target', async (_, spare) => {
    const found = await beside(spare);
    expect([found.nodesToRemove, found.plan.slots]).toEqual([[], []]);
    expect(screenOf(found)).toContain('leaves pods Pending, unless uncounted devices give room');
  });

  test('is the node that publishes devices, and the screen warns of the others', async () => {
    const found = await beside(
      [machine('n3', 'g5.12xlarge')],
      withPlugin('n4'),
      withPlugin('n5', {}, 'g5.24xlarge'),
    );
    expect(found.nodesToRemove).toEqual(['n3', 'n5']);
    expect(screenOf(found)).toContain(`${UNTESTED} without n3, n5`);
  });

  test('is no node of another type without devices', async () => {
    const found = await beside(gpuNodes('n3'), [machine('cpu', 'm5.xlarge')]);
    expect(found.nodesToRemove).toEqual(['cpu']);
    expect(screenOf(found)).not.toContain(UNTESTED);
  });
});

test("room for a zone's loss is not promised to pinned claims", async () => {
  const nodes = ['a', 'b', 'c'].flatMap((zone) =>
    [1, 2].flatMap((i) => withPlugin(`${zone}${i}`, { 'topology.kubernetes.io/zone': `us-east-1${zone}` })),
  );
  const found = await reportOn(dump(nodes, busy('a1 b1 c1')), { reserve: { zoneLoss: true } });
  expect(screenOf(found)).toContain(`${UNTESTED} without b2, c2`);
  const ofRoom = found.facts.filter((fact) => fact.includes('is room'));
  expect(ofRoom).toEqual([expect.stringContaining(UNTESTED), expect.stringContaining(UNTESTED)]);
});

describe('harmless details pin no pod', () => {
  const mixed = (other) => gpuNodes('m1', { cards: [{}, other] });
  const byModel = { devices: wanting(1, cel(`${attribute('productName')} == 'A10G'`)) };

  test.each([
    ['a taint without effect', gpuNodes(FOUR, { cards: [tainted('None'), ...cards(3)] })],
    [
      'cards that cannot be shared',
      gpuNodes(FOUR, { cards: cards(4, { more: { allowMultipleAllocations: false } }) }),
    ],
    ['a node with two sizes', [gpuNodes(FOUR), mixed({ model: 'T4', memory: '16Gi' })].flat()],
    ['a node with two models of one size', [gpuNodes(FOUR), mixed({ model: 'L4' })].flat()],
  ])('%s', async (_, nodes) => {
    const { monthlySaving, plan } = await reportOn(dump(nodes, oneOnEach(FOUR, byModel)));
    expect(Math.round(Number(monthlySaving))).toBe(8281);
    expect(plan.slots.flatMap(({ moves }) => moves.map(({ to }) => to))).not.toContain('m1');
  });

  test.each([
    ['numa', (side) => ({ int: side })],
    ['resource.kubernetes.io/pcieRoot', (side) => ({ string: `pci0000:0${side}` })],
  ])('a selector for %s, which differs only within one node, pins only its own pod', (key, valueOf) => {
    const on = (side) => ({ more: { attributes: { type: { string: 'gpu' }, [key]: valueOf(side) } } });
    const nodes = [gpuNodes('big', { cards: [on(0), on(1)] }), gpuNodes('n1 n2', { cards: [on(0), on(0)] })];
    const devices = wanting(1, cel(`has(${attribute(key.split('/').at(-1))})`));
    const answer = converted(dump(nodes, oneOnEach('big'), oneOnEach('n1', { devices })));
    expect(['big', 'n1'].map((node) => reasonsOf(answer, `shop/on-${node}`))).toEqual([
      [],
      ['device-selector'],
    ]);
  });

  test('a node with one broken card can be evacuated', async () => {
    const broken = gpuNodes('n1', { cards: [...cards(3), tainted('NoSchedule')] });
    const { plan } = await reportOn(dump(broken, gpuNodes('n2'), oneOnEach('n1 n2')), {
      evacuate: { nodes: ['n1'] },
    });
    expect(plan.slots.flatMap(({ moves }) => moves)).toMatchObject([{ from: 'n1', to: 'n2' }]);
  });
});

test.each(['NoSchedule', 'NoExecute', 'Later'])('a taint with the effect %s takes its card', (effect) => {
  const answer = converted(
    dump(gpuNodes('n1 n2', { cards: [tainted(effect), {}] }), oneOnEach('n1'), model('other', 'n2:1')),
  );
  const offered = answer.snapshot.nodes.map(
    ({ allocatable }) => Object.entries(allocatable).find(([key]) => key.endsWith('/gpu'))?.[1],
  );
  expect(offered.map(Number)).toEqual([1, 1]);
  expect(['on-n1', 'other'].map((name) => reasonsOf(answer, `shop/${name}`))).toEqual([
    ['devices-uncounted'],
    [],
  ]);
});

test('the advice for an edited class names the flag that the dump lacked', async () => {
  const edited = { ...deviceClass(), metadata: { ...deviceClass().metadata, generation: 2 } };
  const found = await reportOn(list(edited, gpuNodes(FOUR), oneOnEach(FOUR)));
  expect(screenOf(found)).toContain('--show-managed-fields');
});
