import { expect, test } from 'vitest';
import { type Settings, toSnapshot } from '../../../../client/library.ts';
import { parsePrices } from '../../../../src/prices/parse.ts';
import { mergedPrices } from '../../../../web/src/input/merged-prices.ts';
import { machine } from '../../kubernetes/machines.ts';
import { deployment, list } from '../../kubernetes/objects.ts';

const PLACE = { 'topology.kubernetes.io/region': 'eu-west-1', 'topology.kubernetes.io/zone': 'eu-west-1a' };
const OBJECTS = list(
  machine('a', 'm5.large', PLACE),
  machine('b', 'n2-standard-4'),
  deployment('web', ['a', 'b']),
);

const CLUSTER = toSnapshot(OBJECTS, { estimatePrices: true });

function merge(...files: (object | string)[]) {
  const books = files.map((file, i) => ({
    name: `file-${i}`,
    book: parsePrices(typeof file === 'string' ? file : JSON.stringify(file), () => {}),
  }));
  return mergedPrices(books, CLUSTER, () => {});
}

const row = (pricePerHour: number, more = {}) => ({
  prices: [{ instanceType: 'm5.large', pricePerHour, ...more }],
});
const named = (nodePrices: object) => ({ nodePrices });
/** It takes the place of the built-in types, whose offers take long to build. */
const catalog = { prices: [{ instanceType: 'own', cpu: 4, memory: '16Gi', pricePerHour: 1 }] };
const LISTED = { sustainedUse: true, prices: [{ instanceType: 'n2-standard-4', pricePerHour: 0.2 }] };

test.each([
  ['two names', named({ a: 0.3 }), named({ b: 0.5 }), ['0.3', '0.5']],
  ['one name twice', named({ a: 0.3, b: 0.5 }), named({ a: 0.4 }), ['0.4', '0.5']],
  ['a row after a name', named({ a: 0.3, b: 0.5 }), row(0.4), ['0.4', '0.5']],
  ['a name after a row', { ...row(0.3), ...named({ b: 0.5 }) }, named({ a: 0.4 }), ['0.4', '0.5']],
  ['one row twice', row(0.3), { ...row(0.4), ...named({ b: 0.5 }) }, ['0.4', '0.5']],
  ['a wider row', row(0.3, { zone: 'eu-west-1a' }), { ...row(0.4), ...named({ b: 0.5 }) }, ['0.4', '0.5']],
  [
    'crossing rows',
    row(0.3, { os: 'linux' }),
    { ...row(0.4, { region: 'eu-west-1' }), ...named({ b: 0.5 }) },
    ['0.4', '0.5'],
  ],
  [
    'a row for another region',
    row(0.3),
    { ...row(0.4, { region: 'us-east-1' }), ...named({ b: 0.5 }) },
    ['0.3', '0.5'],
  ],
  ['list prices first', LISTED, named({ a: 0.3 }), ['0.3', '0.16']],
  ['a listed name first', { sustainedUse: true, ...named({ b: 0.2 }) }, named({ a: 0.3 }), ['0.3', '0.16']],
  ['list prices last', named({ b: 0.2 }), { sustainedUse: true, ...row(0.3) }, ['0.3', '0.2']],
  [
    'a net price after a list price',
    { ...LISTED, ...named({ a: 0.3 }) },
    'instanceType,pricePerHour\nn2-standard-4,0.16\n',
    ['0.3', '0.16'],
  ],
])('price files add up, and the later one wins: %s', (_, first, second, prices) => {
  const { nodes } = toSnapshot(OBJECTS, { ...merge(first, second), catalog } as Settings).snapshot;
  expect(nodes.map(({ pricePerHour }) => pricePerHour)).toEqual(prices);
});

test('prices of traffic add up by direction', () => {
  const traffic = (from: string, to: string, pricePerGB: number) => ({ from, to, pricePerGB });
  const { trafficPrices } = merge(
    { trafficPrices: [traffic('x', 'y', 0.01), traffic('y', 'x', 0.01)] },
    { trafficPrices: [traffic('x', 'y', 0.02)] },
  );
  expect(trafficPrices).toEqual([traffic('x', 'y', 0.02), traffic('y', 'x', 0.01)]);
});

test('files in two currencies are refused', () => {
  expect(() => merge(named({ a: 1 }), { currency: 'EUR', ...named({ b: 1 }) })).toThrow(
    'file-1: its prices are in EUR, and those of file-0 are in USD',
  );
});

test('a second file that matches no node is refused by its name', () => {
  const typo = 'instanceType,pricePerHour\nm5.larg,0.5\n';
  expect(() => merge(named({ a: 0.3 }), typo)).toThrow(/^file-1: No price matches any node/);
});

test.each([
  ['a type that does not run', { instanceType: 'c5.xlarge' }],
  ['spot nodes of a type that runs', { capacityType: 'spot' }],
])('a second file may price only %s', (_, fields) => {
  const second = row(0.03, fields);
  expect(merge(named({ a: 0.3 }), second).prices).toMatchObject([{ ...fields, pricePerHour: 0.03 }]);
  expect(() => merge(named({ a: 0.3 }), row(0.03, { ...fields, region: 'us-east-1' }))).toThrow(/^file-1/);
});
