import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { plan } from '../../../../client/library.ts';
import { NO_OFFERS, prepared } from '../../planning/advised.ts';

it('empties no node only to keep it as a spare, where its replicas can stay', async () => {
  const objects = JSON.parse(readFileSync('examples/cluster/objects.json', 'utf8'));
  const { slots, reserve, bill } = await plan(
    prepared(objects, { nodePrices: {}, estimatePrices: true, ...NO_OFFERS }).snapshot,
    {},
  );
  const sources = slots.flatMap(({ moves }) => moves.map(({ from }) => from));
  expect(reserve?.nodes.filter(({ node }) => sources.includes(node))).toEqual([]);
  expect(sources.length).toBeLessThanOrEqual(27);
  expect(Number(bill.after)).toBeLessThanOrEqual(3.776);
});
