import { expect, test } from 'vitest';
import { deploymentClient } from './client.ts';

const TYPE = { 'node.kubernetes.io/instance-type': 'small' };
const pool = (pricePerHour: number, name = 'small') => ({
  name,
  count: 1,
  pricePerHour,
  allocatable: { cpu: 4 },
  location: 'a',
  labels: TYPE,
});
const cluster = (price: number, offers?: object[]) => ({
  nodes: [{ name: 'big', pricePerHour: price, allocatable: { cpu: 16 }, location: 'a' }],
  workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { big: 1 } }],
  ...(offers && { alternatives: { offers: offers.map((each) => ({ kind: 'standard', pool: each })) } }),
});

async function planned(
  options = {},
  first: object = { snapshot: cluster(1), options: { openable: [pool(0.2)] } },
) {
  const client = deploymentClient();
  await client.upload(first);
  const path = await client.plan({ options });
  client.clock.now += 1000;
  return {
    ...client,
    path,
    offer: (price: number) => client.ask('PUT', '/options', { openable: [pool(price)] }),
    review: () => client.ask('GET', `${path}/review`),
    approve: async () => (await client.send('POST', `${path}/approve`, {})).status,
    claim: () => client.send('POST', `${path}/claims`, { seconds: 60 }),
  };
}

test('a plan whose new node now costs more than it saves cannot be approved', async () => {
  const { upload, review, approve, overview } = await planned();
  expect(Number((await overview()).possibleMonthlySaving)).toBe(584);
  await upload({ snapshot: cluster(1.01), options: { openable: [pool(2)] } });
  expect(await review()).toMatchObject({ approvable: false, objection: expect.stringMatching(/sav/) });
  expect(await overview()).toMatchObject({ waitingApprovals: 0 });
  expect((await overview()).possibleMonthlySaving).toBeUndefined();
  expect(await approve()).toBe(409);
});

test('new options alone change the saving, and a pool that is no longer offered keeps its price', async () => {
  const { ask, offer, review, overview } = await planned();
  await offer(0.5);
  expect((await review()).saving.perHour).toBe('0.5');
  expect(Number((await overview()).possibleMonthlySaving)).toBe(365);
  await ask('PUT', '/options', {});
  expect((await review()).saving.perHour).toBe('0.8');
});

test("a request's own price stands until the deployment's offer changes", async () => {
  const { upload, offer, review } = await planned({ openable: [pool(0.1)] });
  await upload(cluster(1.1));
  expect((await review()).saving.perHour).toBe('1');
  await offer(0.3);
  expect((await review()).saving.perHour).toBe('0.8');
});

test.each(['small', 'renamed'])("the snapshot's offer %s prices the new node", async (name) => {
  const { upload, review } = await planned({}, { snapshot: cluster(1, [pool(0.2)]), catalog: true });
  await upload(cluster(1, [pool(0.6, name)]));
  expect((await review()).saving.perHour).toBe('0.4');
});

test("a request's own price stands until the snapshot's offer changes", async () => {
  const first = { snapshot: cluster(1, [pool(0.2)]) };
  const { upload, review, approve } = await planned({ openable: [pool(0.1, 'negotiated')] }, first);
  expect(await approve()).toBe(200);
  await upload(cluster(1, [pool(0.2), { ...pool(0.5, 'other'), labels: {} }]));
  const { objection, saving } = await review();
  expect([objection, saving?.perHour]).toEqual([undefined, '0.9']);
  await upload(cluster(1, [pool(0.3)]));
  expect((await review()).objection).toMatch(/has fallen/);
});

const DRAIN = { drain: { nodes: ['big'] } };

test.each([
  ['a saving', {}, 0.21, undefined],
  ['a saving', {}, 0.211, 'the price of its new nodes has risen from 146.00 to 154.03 USD a month'],
  ['a saving', {}, 0.3, 'its saving has fallen from 584.00 to 511.00 USD a month'],
  ['a drain', DRAIN, 0.1, undefined],
  ['a drain', DRAIN, 2, 'the price of its new nodes has risen from 146.00 to 1,460.00 USD a month'],
])('the approval of %s with %j meets the price %d', async (_, options, price, objection) => {
  const { ask, path, offer, review, approve, claim } = await planned(options);
  expect(await approve()).toBe(200);
  await offer(price);
  expect((await review()).objection).toBe(objection);
  expect((await claim()).status).toBe(objection ? 409 : 201);
  expect((await ask('GET', path)).state).toBe(objection ? 'lapsed' : 'claimed');
});

test('a person may approve a drain at the new price', async () => {
  const { offer, review, approve, claim } = await planned(DRAIN);
  await offer(2);
  expect((await review()).saving.perHour).toBe('-1');
  expect([await approve(), (await claim()).status]).toEqual([200, 201]);
});

test("the list marks a saving that rests on a new node's estimated price", async () => {
  const offers = [{ kind: 'standard', pool: pool(0.2), isEstimated: true }];
  const { overview } = await planned(
    {},
    { snapshot: { ...cluster(1), alternatives: { offers } }, catalog: true },
  );
  expect(await overview()).toMatchObject({ possibleMonthlySaving: '584', isSavingEstimated: true });
  expect(await (await planned()).overview()).not.toHaveProperty('isSavingEstimated');
});

test('other options change the revision, and the review says so', async () => {
  const { ask, offer, review } = await planned();
  const { revision } = await ask('GET', '');
  expect(await review()).not.toHaveProperty('hasOtherOptions');
  await offer(1.5);
  expect((await ask('GET', '')).revision).not.toBe(revision);
  expect(await review()).toMatchObject({ hasOtherOptions: true, approvable: false });
});
