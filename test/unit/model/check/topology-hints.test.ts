import { expect, test } from 'vitest';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { broken, planOf, workloadOf } from './shorthand.ts';

const ZONES = ['a', 'b', 'c'];
const NODES = ZONES.flatMap((zone) => [`${zone}1`, `${zone}2`]);

/** A node's first letter is its zone. Three replicas have hints only while the zones are equally large. */
const hinted: Snapshot = {
  nodes: NODES.map((name) => ({ name, location: name[0], pricePerHour: 1, allocatable: { cpu: 4 } })),
  workloads: [
    workloadOf('web', {}, { a1: 1, b1: 1, c1: 1 }),
    { ...workloadOf('api', {}, { a2: 1, b2: 1, c2: 1 }), routing: 'zone-hints' },
  ],
  calls: [{ from: 'web', to: 'api', stress: '1M' }],
  trafficPrices: ZONES.flatMap((from) =>
    ZONES.filter((to) => to !== from).map((to) => ({ from, to, pricePerGB: 0.01 })),
  ),
};
const uneven = planOf(['api-2 c2>c1']);

test('a plan for a saving may not turn the hints off', () => {
  expect(broken('topology-hints', hinted, uneven)).toEqual(['0: default/api by 1']);
});

test('it may shrink all zones alike', () => {
  expect(broken('topology-hints', hinted, planOf(['api-0 a2>a1', 'api-1 b2>b1', 'api-2 c2>c1']))).toEqual([]);
});

test('the rule binds no drain, and no plan where traffic is free', () => {
  expect(broken('topology-hints', hinted, uneven, { drain: { nodes: ['c2'] } })).toEqual([]);
  expect(broken('topology-hints', { ...hinted, trafficPrices: [] }, uneven)).toEqual([]);
});
