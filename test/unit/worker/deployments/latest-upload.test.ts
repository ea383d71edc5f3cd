import { expect, test } from 'vitest';
import type { Plan } from '../../../../src/model/plan.ts';
import { random } from '../../../generate/random.ts';
import { machine, nodePool, requesting } from '../../kubernetes/machines.ts';
import { budget, deployment, list } from '../../kubernetes/objects.ts';
import { asJson, json, send } from '../planning-routes.ts';

const TYPE = 'node.kubernetes.io/instance-type';
/** The values of each fact. The first is the start. */
const FACTS = {
  nodesLeft: [9, 1, 0],
  types: [['c6a.large', 'm5.large'], ['m5.large']],
  served: ['other', 'web'],
  hasProbe: [false, true],
  isPinned: [false, true],
  maxUnavailable: [1, 0],
  prefersSpread: [false, true],
  hasThird: [true, false],
};
type Facts = { [Name in keyof typeof FACTS]: (typeof FACTS)[Name][number] };
const START = Object.fromEntries(Object.entries(FACTS).map(([name, [first]]) => [name, first])) as Facts;

function dumpOf(changes: Partial<Facts> = {}) {
  const facts = { ...START, ...changes };
  const nodes = [...(facts.hasThird ? 'abc' : 'ab')];
  const container = {
    name: 'main',
    resources: { requests: { cpu: 1, memory: '1Gi' } },
    ...(facts.hasProbe && { readinessProbe: { tcpSocket: { port: 80 } } }),
  };
  const spread = {
    maxSkew: 1,
    topologyKey: 'kubernetes.io/hostname',
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: { matchLabels: { app: 'web' } },
  };
  return list(
    nodePool([{ key: TYPE, operator: 'In', values: [...facts.types, 'm5.4xlarge'] }], {
      limits: { nodes: nodes.length + facts.nodesLeft },
    }),
    nodes.map((name) => machine(name, 'm5.4xlarge', { 'karpenter.sh/nodepool': 'main' })),
    deployment('web', ['a', 'b'], {
      spec: { containers: [container], topologySpreadConstraints: facts.prefersSpread ? [spread] : [] },
    }),
    deployment('api', nodes.slice(1), {
      ...requesting({ cpu: '200m' }),
      annotations: facts.isPinned ? { 'karpenter.sh/do-not-disrupt': 'true' } : {},
    }),
    // Without an autoscaler, the reserve for a scale-up would hold for every workload.
    {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'web', namespace: 'shop' },
      spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 2 },
    },
    budget('web', { selector: { matchLabels: { app: 'web' } }, maxUnavailable: facts.maxUnavailable }),
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'front', namespace: 'shop' },
      spec: { selector: { app: facts.served }, ports: [{ port: 80 }] },
    },
  );
}

const ask = (method: string, path: string, body?: unknown, query = '') =>
  json(send(method, `deployments/main/${path}`, body ? asJson(body, query) : {}));
const upload = (facts?: Partial<Facts>, query = '') => ask('PUT', 'snapshot', dumpOf(facts), query);
const report = async (options = {}) =>
  ask('GET', `plans/${(await ask('POST', 'plans', { options: { ...options, steps: ['none'] } })).id}/report`);
const offeredTypes = ({ openable = [] }: Plan['options']) =>
  new Set(openable.map(({ labels }) => labels?.[TYPE]));

test('after each change of one fact, a deployment answers as a fresh request does', async () => {
  const draw = random(70);
  const names = Object.keys(FACTS) as (keyof Facts)[];
  let facts = START;
  let { id } = await upload(facts, 'catalog=true');
  const bills = new Set();
  for (const name of [...draw.shuffled(names), ...draw.shuffled(names)]) {
    facts = {
      ...facts,
      [name]: draw.pick((FACTS[name] as unknown[]).filter((value) => value !== facts[name])),
    };
    id = (await upload(facts)).id;
    // Without an earlier plan to keep, equal requests have equal plans.
    const stored = await report({ from: { moves: [] } });
    const sent = asJson(dumpOf(facts), 'catalog=true&steps=none');
    const fresh = await json(send('POST', 'reports', sent));
    const uncached = await json(
      send('POST', 'plans', { ...sent, headers: { ...sent.headers, 'Cache-Control': 'no-store' } }),
    );
    expect(fresh.plan, name).toEqual(uncached);
    expect([stored.plan, stored.risks, stored.blockers], name).toEqual([
      fresh.plan,
      fresh.risks,
      fresh.blockers,
    ]);
    expect(stored.plan.opened?.length ?? 0).toBeLessThanOrEqual(facts.nodesLeft);
    bills.add(stored.monthlyBill.after);
  }
  expect(bills.size).toBeGreaterThan(2);
  const dump = dumpOf(facts);
  const shuffled = { ...dump, items: draw.shuffled(dump['items'] as object[]) };
  expect(await ask('PUT', 'snapshot', shuffled)).toMatchObject({ id });
});

test('permitted offers follow the upload, and listed ones stay but keep its limit', async () => {
  await upload({}, 'catalog=true');
  const listed = await ask('GET', 'options');
  expect(offeredTypes(listed)).toContain('c6a.large');
  await upload({ types: ['m5.large'] });
  expect(offeredTypes(await ask('GET', 'options'))).not.toContain('c6a.large');
  await ask('PUT', 'options', listed);
  await upload({ nodesLeft: 0 });
  expect(await ask('GET', 'options')).toEqual(listed);
  expect((await report()).plan.opened).toEqual([]);
});

test('a kept node may leave, and is kept again when it returns', async () => {
  await upload();
  await ask('PUT', 'options', { keep: { nodes: ['c'] } });
  await upload({ hasThird: false });
  expect((await report()).plan.options.keep).toBeUndefined();
  // An agent sends the stored options back.
  expect((await report(await ask('GET', 'options'))).plan.options.keep).toBeUndefined();
  await upload();
  expect((await report()).plan.options.keep).toEqual({ nodes: ['c'] });
});

test.each([
  ['survives the loss of a node that it only names', { hasThird: false }, 'approved'],
  ['lapses when the limit no longer allows its nodes', { nodesLeft: 0 }, 'lapsed'],
])('an approval %s', async (_, change, state) => {
  await upload({}, 'catalog=true&exclude={"nodes":["c"]}&reserve={"scaleUp":10,"nodes":["a","b","c"]}');
  const { id } = await ask('POST', 'plans');
  await ask('POST', `plans/${id}/approve`, {});
  await upload(change);
  expect(await ask('GET', `plans/${id}`)).toMatchObject({ state });
});

test('the stored catalog offers no node in a zone that a request evacuates', async () => {
  const zone = 'topology.kubernetes.io/zone';
  const nodes = ['a', 'b'].map((name) => machine(name, 'm5.xlarge', { [zone]: `zone-${name}` }));
  await ask('PUT', 'snapshot', list(nodes, deployment('web', ['a'])), 'catalog=true');
  const { plan } = await report({ evacuate: { selector: { [zone]: 'zone-a' } }, workLimit: 20_000 });
  const { openable = [] }: Plan['options'] = plan.options;
  expect(new Set(openable.map(({ location }) => location))).toEqual(new Set(['zone-b']));
});
