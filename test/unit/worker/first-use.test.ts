import { describe, expect, test } from 'vitest';
import { computed, rounded } from '../model/computed-request.ts';
import { asForm, asJson, dump, JSON_TYPE, json, ROUTES, type Sent, send } from './planning-routes.ts';

const explained = async (sent: Sent) => (await json(send('POST', 'explanations', sent))).plan;

describe.each(Object.entries({ ...ROUTES, explanations: explained }))('%s', (_, route) => {
  const planOf = (sent: Sent) => route({ ...sent, query: `workLimit=20000&${sent.query}` });

  test('computed numbers give the plan of the rounded ones, also beside an earlier plan', async () => {
    const from = await planOf(asJson(rounded));
    const { questionDigest, slots } = from;
    expect(slots).not.toEqual([]);
    const { snapshot, options } = computed();
    const query = Object.entries(options).map(([name, value]) => [name, JSON.stringify(value)]);
    for (const sent of [
      asJson({ snapshot, options }),
      asJson({ snapshot, ...options }),
      asJson({ snapshot, config: options }),
      asJson(snapshot, String(new URLSearchParams(query))),
    ])
      expect(await planOf(sent)).toMatchObject({ questionDigest, slots });
    expect((await planOf(asJson({ snapshot, options: { ...options, from } }))).cost).toEqual(from.cost);
  });
});

test.each([
  ['1e999', 400],
  ['1e13', 422],
  ['-0.23013698630136986', 422],
])('a price of %s is refused by its field', async (price, status) => {
  const body = `{"nodes":[{"name":"a","allocatable":{},"pricePerHour":${price}}],"workloads":[]}`;
  const response = await send('POST', 'plans', { body, headers: JSON_TYPE });
  expect(response.status).toBe(status);
  expect((await response.json<{ detail: string }>()).detail).toContain('/nodes/0/pricePerHour');
});

test.each([
  ['0.5', '"0.5" is not a factor from 1 to 99.99'],
  ['double', '"double" is not a factor from 1 to 99.99'],
  ['100', '100 is not below 100'],
])('a growth of %s is refused with its range', async (growth, message) => {
  const response = await send('POST', 'plans', asJson(rounded, `growth=${growth}`));
  expect((await response.json<{ detail: string }>()).detail).toContain(message);
});

test('targets, observations and discounts take computed numbers', async () => {
  await json(send('PUT', 'deployments/shop/snapshot', asJson(computed().snapshot)));
  const targets = [{ name: 'web', maxMicroseconds: 100_000 / 3 }];
  await json(send('PUT', 'deployments/shop/targets', asJson({ targets, coolDownSeconds: 0.1 * 3 * 1000 })));
  const observations = [{ name: 'web', sumMicroseconds: 100_000 / 7, count: 10.033444816053512 }];
  const answer = await json(send('POST', 'deployments/shop/observations', asJson({ observations })));
  expect(JSON.stringify(answer)).toContain('"microseconds":1428');
  const commitments = [{ spendPerHour: 1 / 3, discountPercent: 0.28 * 100 }];
  const { snapshot } = await json(send('POST', 'snapshots', asJson({ objects: dump, commitments })));
  expect(snapshot.commitments).toEqual([{ spendPerHour: 0.333333333333, discountPercent: 28 }]);
});

test('a dump is explained as it is', async () => {
  expect((await explained(asJson(dump))).cost).toEqual((await ROUTES.plans(asJson(dump))).cost);
});

describe('the part "network"', () => {
  const { latency, calls, ...bare } = rounded.snapshot;
  const form = (snapshot: object, network: object) =>
    asForm({ dump: JSON.stringify(snapshot), network: JSON.stringify(network) });
  const matrix = (body: object) => json(send('POST', 'delay-matrices', asJson(body)));

  test('takes measured and generated delays', async () => {
    const [nodes, table] = [['frankfurt', 'amsterdam'], 'from,to,milliseconds\nfrankfurt,amsterdam,8\n'];
    const measured = await matrix({ kind: 'measured', nodes: nodes.map((name) => ({ name })), table });
    const generated = await matrix({ kind: 'generated', nodes });
    for (const [answer, own] of [
      [measured, measured.latency],
      [generated, generated.phases[0].latency],
    ]) {
      const { questionDigest } = await ROUTES.plans(asJson({ ...bare, calls, latency: own }));
      expect(await ROUTES.plans(form({ ...bare, calls }, answer))).toMatchObject({ questionDigest });
    }
  });

  test('takes a call graph, and refuses a misspelt field beside it', async () => {
    const graph = { window: { from: 0, to: 60 }, edges: [], calls, warnings: [] };
    expect((await ROUTES.plans(form({ ...bare, latency }, graph))).network).toBeDefined();
    const refused = await send('POST', 'plans', form(bare, { ...graph, latncy: latency }));
    expect((await refused.json<{ detail: string }>()).detail).toContain('did you mean latency?');
  });
});

test.each(['', '# nothing yet', '{}'])('the network part %j gives a warning', async (network) => {
  const { warnings } = await ROUTES['plans'](asForm({ dump: JSON.stringify(dump), network }));
  expect(warnings).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining('"network" is empty') }),
  );
});

test.each([
  [asJson({ ...rounded.snapshot, options: {} }), '{"snapshot": …, "options": …}'],
  [asJson(rounded.snapshot, 'exclude=a,b'), '{"nodes": ["a", "b"]}'],
])('misplaced option %# is answered with its right form', async (sent, form) => {
  expect((await (await send('POST', 'plans', sent)).json<{ detail: string }>()).detail).toContain(form);
});
