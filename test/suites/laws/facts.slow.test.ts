/** A cluster's facts survive every route. RESTOW_FIRST_SEED chooses other clusters. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { nodesToRemove } from '../../../src/model/plan/removable.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { Facts } from '../../../src/model/snapshot/facts.ts';
import { withFacts } from '../../../src/model/snapshot/with-facts.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { random } from '../../generate/random.ts';
import { harness } from '../../unit/client/commands/harness.ts';
import { list } from '../../unit/kubernetes/objects.ts';
import { API_SERVICE, app, daemon, drawFactCluster, edgeService, typedNode } from './fact-clusters.ts';
import { startRoutes } from './routes.ts';

const { ask, send } = await startRoutes();
const { file, report, plan: commandPlan, restow, folder } = harness();
const FIRST_SEED = Number(process.env['RESTOW_FIRST_SEED'] ?? 1);
const WORK = { workLimit: 20_000 };
const names = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, i) => `${prefix}-${i + 1}`);

/** Each draw gets pseudonyms of its own, which then sort as the names do. */
const newPseudonyms = () =>
  vi.stubEnv('RESTOW_NAMES', join(mkdtempSync(join(folder, 'names-')), 'names.json'));
const snapshotOf = async (input: object) =>
  (await ask<{ snapshot: Snapshot }>('/snapshots', { estimatePrices: true, ...input })).snapshot;

let deployments = 0;
async function deployedReport(input: object, options: object): Promise<Report> {
  const path = `/deployments/facts-${deployments++}`;
  await ask(`${path}/snapshot`, input, 'PUT');
  const { id } = await ask<{ id: string }>(`${path}/plans`, { options });
  return ask(`${path}/plans/${id}/report`);
}

/** Sentences of warning, and digests, which differ under pseudonyms. */
const DESCRIPTIONS = ['warnings', 'risks', 'snapshotDigest', 'questionDigest'];

const decisionsOf = (whole: Report): unknown =>
  JSON.parse(JSON.stringify({ ...whole, next: whole.next.action }), (key, value) =>
    DESCRIPTIONS.includes(key) ? undefined : value,
  );

const sentencesOf = ({ warnings, plan }: Report) =>
  [warnings, plan.warnings].map((some) => some.map(({ message }) => message).sort());

/** These facts come from a request, and no dump has them. */
const OF_REQUESTS: Facts[] = [
  {
    targets: {
      missed: ['shop/web'],
      others: ['shop/api'],
      floorMicroseconds: 1000,
      leastGainMicroseconds: 5,
    },
  },
  { rightSized: true },
  { whatIf: true, refusesPods: true },
  { partlyCalled: ['shop/api'] },
  {
    routingPatches: [
      {
        workload: 'shop/api',
        services: ['api'],
        remedy: 'PreferClose',
        removesHints: true,
        savedPerHour: '1.5',
      },
    ],
  },
  { growthPercent: 100, growth: { grown: 2, capped: 1 } },
];

test('a dump, its snapshot, its stored and anonymous forms, and its snapshot without warnings give one report', async () => {
  const missing = new Set([
    ...Object.keys(Facts.shape),
    ...Facts.shape.needs.unwrap().element.shape.kind.options,
  ]);
  const least = process.env['RESTOW_LONG'] ? 200 : 12;
  for (let seed = FIRST_SEED; missing.size > 0 || seed < FIRST_SEED + least; seed++) {
    expect(seed - FIRST_SEED, `never drawn: ${[...missing]}`).toBeLessThan(least + 60);
    const draw = random(seed);
    const { objects, settings } = drawFactCluster(draw);
    const dump = { objects, ...settings };
    const options = { ...WORK, ...(draw.chance(0.4) && { drain: { nodes: ['n0', 'n1'] } }) };
    const added = seed % 2 === 1 ? OF_REQUESTS[(seed >> 1) % OF_REQUESTS.length] : undefined;
    const snapshot = withFacts(await snapshotOf(dump), added ?? {});
    const { warnings: _, ...bare } = snapshot;
    const reportOn = (input: object) => ask<Report>('/reports', { ...input, options });
    newPseudonyms();
    const expected = await reportOn({ snapshot });
    const routes = {
      ...(!added && { dump: await reportOn(dump) }),
      stored: await deployedReport(added ? { snapshot } : dump, options),
      anonymous: await report(file({ snapshot, options }), '--anonymize'),
    };
    for (const [route, found] of Object.entries(routes)) {
      expect(decisionsOf(found), `${route}, seed ${seed}`).toEqual(decisionsOf(expected));
      if (route !== 'anonymous')
        expect(sentencesOf(found), `${route}, seed ${seed}`).toEqual(sentencesOf(expected));
    }
    const unwarned = await reportOn({ snapshot: bare });
    expect(decisionsOf(unwarned), `without warnings, seed ${seed}`).toEqual(decisionsOf(expected));
    expect(unwarned.plan.snapshotDigest).toBe(expected.plan.snapshotDigest);
    for (const name of Object.keys(snapshot.facts ?? {})) missing.delete(name);
    for (const { kind } of snapshot.facts?.needs ?? []) missing.delete(kind);
  }
}, 600_000);

test('a deployment keeps the nodes whose prices are guessed', async () => {
  const [large, small] = [names('aws', 3), names('htz', 3)];
  const objects = list(
    large.map((name) => typedNode({ name })),
    small.map((name) => typedNode({ name, type: 'ccx33', region: 'fsn1', provider: 'hcloud://' })),
    app('web', [...large, ...small]),
    app('api', [...large, ...small]),
    API_SERVICE,
  );
  const direct = await ask<Plan>('/plans', { objects, options: WORK });
  const { plan } = await deployedReport({ objects }, WORK);
  expect(nodesToRemove(plan)).not.toEqual([]);
  expect(nodesToRemove(plan).filter((name) => small.includes(name))).toEqual([]);
  expect(plan.bill).toEqual(direct.bill);
});

test("a deployment's report says that a DaemonSet loses its only node", async () => {
  const hosts = names('n', 3);
  const nodes = [
    ...hosts.map((name) => typedNode({ name })),
    typedNode({ name: 'large', type: 'm5.4xlarge' }),
  ];
  const objects = list(nodes, app('web', [...hosts, 'large']), daemon('backup', 'large'), API_SERVICE);
  const { warnings } = await deployedReport({ objects }, WORK);
  expect(warnings).toContainEqual(
    expect.objectContaining({ code: 'last-daemon-pod', subject: 'shop/backup' }),
  );
});

const [EDGE, INNER] = [names('edge', 4), names('inner', 3)];
const BALANCED = list(
  EDGE.map((name) => typedNode({ name, type: 'm5.2xlarge', labels: { edge: 'true' } })),
  INNER.map((name) => typedNode({ name })),
  app('web', [...EDGE, ...INNER]),
  edgeService('web'),
  API_SERVICE,
);

test("an anonymous drain keeps a load balancer's other nodes, and no name leaves", async () => {
  newPseudonyms();
  const plan = await commandPlan(file(BALANCED), '--drain', 'edge-1,edge-2', '--anonymize');
  expect(nodesToRemove(plan).filter((name) => EDGE.includes(name))).toEqual(['edge-1', 'edge-2']);
  const { out } = await restow('snapshot', file(BALANCED), '--anonymize', '-o', 'json');
  expect(JSON.parse(out).snapshot.facts.balancers).toHaveLength(1);
  expect(JSON.stringify(JSON.parse(out).snapshot.facts)).not.toMatch(/edge|shop|web/);
});

test('a snapshot whose facts a client has dropped is refused, with the upgrade step', async () => {
  const { facts: _, ...snapshot } = await snapshotOf({ objects: BALANCED });
  for (const [path, method] of [
    ['/plans', 'POST'],
    ['/deployments/dropped/snapshot', 'PUT'],
  ]) {
    const response = await send(path, { snapshot }, method);
    expect(response.status).toBe(422);
    expect(await response.text()).toMatch(/lost its facts.*Generate it again/);
  }
});
