import { expect, test } from 'vitest';
import { sideKindOf } from '../../../../web/src/input/file-kinds.ts';

const calls = [{ from: 'a', to: 'b' }];
const prices = [{ instanceType: 'm5.large', pricePerHour: 1 }];

test.each([
  ['prices.json', { prices }, 'prices'],
  ['catalog.json', { prices }, 'catalog'],
  ['network.json', { calls }, 'network'],
  ['snapshot.json', { calls, padding: ' '.repeat(5000), nodes: [{ allocatable: { cpu: 1 } }] }, undefined],
  ['catalog-service.json', { kind: 'List', items: [] }, undefined],
])('a dropped %s is taken as what it is', async (name, content, kind) => {
  expect(await sideKindOf(new File([JSON.stringify(content)], name))).toBe(kind);
});

test('a dropped snapshot in UTF-16 is no network file', async () => {
  const text = JSON.stringify({ calls, nodes: [{ allocatable: { cpu: 1 } }] });
  const file = new File([Buffer.from(`\ufeff${text}`, 'utf16le')], 'snapshot.json');
  expect(await sideKindOf(file)).toBeUndefined();
});
