import { describe, expect, test } from 'vitest';
import type { Plan } from '../../../../src/model/plan.ts';
import { deployment, list, node } from '../../kubernetes/objects.ts';
import { asForm, asJson, json, ROUTES, send, snapshotOf } from '../planning-routes.ts';

const TYPE = 'node.kubernetes.io/instance-type';
const typed = (name: string) =>
  node(name, {}, { labels: { [TYPE]: `size-${name}` }, annotations: { 'restow.dev/price-per-hour': '2' } });
const dump = list(typed('a'), typed('b'), typed('c'), deployment('web', ['b', 'c']));

type Settings = Record<string, unknown>;

const textsOf = (settings: Settings): Record<string, string> =>
  Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)]));

let count = 0;
async function uploaded(): Promise<string> {
  const path = `deployments/short-${count++}`;
  await json(send('PUT', `${path}/snapshot`, asJson({ objects: dump })));
  return path;
}

async function planOf(path: string, body: object = {}): Promise<Plan> {
  const { id } = await json(send('POST', `${path}/plans`, asJson(body)));
  return (await json(send('GET', `${path}/plans/${id}`))).plan;
}

const PLACES: Record<string, (settings: Settings) => Promise<Plan>> = {
  'a body': (settings) => ROUTES['plans'](asJson({ objects: dump, ...settings })),
  "a body's options": async (options) =>
    ROUTES['jobs'](asJson({ snapshot: await snapshotOf(dump), options })),
  'a query': (settings) => ROUTES['plans'](asJson(dump, String(new URLSearchParams(textsOf(settings))))),
  "a query's options": (settings) =>
    ROUTES['plans'](asJson(dump, String(new URLSearchParams({ options: JSON.stringify(settings) })))),
  'a form': (settings) => ROUTES['plans'](asForm({ dump: JSON.stringify(dump), ...textsOf(settings) })),
  'a settings file': (config) => ROUTES['plans'](asJson({ objects: dump, config })),
  "a request for a deployment's plan": async (options) => planOf(await uploaded(), { options }),
  "a deployment's options": async (settings) => {
    const path = await uploaded();
    await json(send('PUT', `${path}/options`, asJson(settings)));
    return planOf(path);
  },
};

describe.each(Object.entries(PLACES))('%s', (place, plan) => {
  test.each([
    [
      { reserve: 'node-loss', headroom: 'cpu=10%', minimumSaving: '5%', excludeNodes: 'b', pack: true },
      {
        reserve: { nodeLoss: true },
        headroom: { cpu: '10%' },
        // A plan states the percentage as an amount.
        minimumSaving: { plan: '0.2' },
        exclude: { nodes: ['b'] },
        keepSpread: false,
      },
    ],
    [{ drain: 'b,c' }, { drain: { nodes: ['b', 'c'] } }],
  ])('takes %j', async (short, full) => {
    expect((await plan({ ...short, workLimit: 1 })).options).toMatchObject(full);
  });

  // A deployment stores only the names of nodes to drain.
  if (place !== "a deployment's options")
    test('takes a selector alone as a drain', async () => {
      const { options } = await plan({ drain: `${TYPE}=size-c`, workLimit: 1 });
      expect(options.drain?.nodes).toEqual(['c']);
    });
});

test('a check takes short forms', async () => {
  const snapshot = await snapshotOf(dump);
  const options = { headroom: 'cpu=10%' };
  const plan = await ROUTES['plans'](asJson({ snapshot, options }));
  expect(await json(send('POST', 'checks', asJson({ snapshot, plan, options })))).toMatchObject({
    valid: true,
  });
});

test('a short form that cannot be read is refused with its place and grammar', async () => {
  const answer = await send('POST', 'plans', asJson({ objects: dump, options: { reserve: 'node-los' } }));
  expect([answer.status, await answer.json()]).toMatchObject([
    422,
    { detail: expect.stringMatching(/^\/options\/reserve: must be none or a list such as/) },
  ]);
});

test("a deployment's options say where a setting of the upload belongs", async () => {
  const answer = await send('PUT', `${await uploaded()}/options`, asJson({ crossRegions: true }));
  expect([answer.status, await answer.text()]).toEqual([
    422,
    expect.stringContaining('send it with the upload'),
  ]);
});

test("an upload cannot give a deployment the mark of a report's own searches", async () => {
  const body = { snapshot: await snapshotOf(dump), options: { forFigure: true } };
  const response = await send('PUT', 'deployments/for-figure/snapshot', asJson(body));
  expect(response.status).toBe(422);
  expect(await response.json()).toMatchObject({ errors: [{ pointer: '/forFigure' }] });
});
