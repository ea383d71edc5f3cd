import { describe, expect, test } from 'vitest';
import { addedTrafficCost } from '../../../../client/claims/added-traffic.ts';
import { verdictOn } from '../../../../src/approval/verdict.ts';
import { parseYaml } from '../../../../src/input/yaml.ts';
import { carriedBy, underRules } from '../../../../src/later-checks/under-rules.ts';
import type { CheckAnswer } from '../../../../src/model/check/answer.ts';
import { formatMoney } from '../../../../src/model/decimal.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { calleesOfStrangers, withUnknownCallers } from '../../../../src/network/unknown-callers.ts';
import { harness, NO_RESERVE } from '../../client/commands/harness.ts';
import {
  anchors,
  app,
  call,
  dumpOf,
  HINTS,
  machines,
  monthly,
  ONE_TYPE,
  SAME_ZONE,
  service,
} from '../routed-clusters.ts';

const { file, restow, plan } = harness(NO_RESERVE);
const { report } = harness([...NO_RESERVE, '--steps', 'local-routing', '--prices', file(ONE_TYPE)]);
const THREE = 'a1 b1 c1';
const SIX = 'a1 a2 b1 b2 c1 c2';
const network = (...calls: object[]): string[] => ['--network', file({ calls })];
const CALLS = network(call('web', 'api'));
const TRAEFIK = { image: 'docker.io/traefik:v3.5' };
const NGINX = { image: 'registry.k8s.io/ingress-nginx/controller:v1.13.0' };
const AMBIENT = { annotations: { 'ambient.istio.io/redirection': 'enabled' } };
const HEADLESS = service('api', { clusterIP: 'None' }, {}, 'peers');

const movesOf = ({ slots }: Plan): string[] =>
  slots.flatMap(({ moves }) => moves.map(({ from, to }) => `${from}>${to}`));
const trafficOf = ({ bill }: Plan): number[] => [monthly(bill.traffic?.before), monthly(bill.traffic?.after)];
const snapshotOf = async (...argv: string[]): Promise<Snapshot> =>
  JSON.parse((await restow('snapshot', ...argv, '-o', 'json')).out).snapshot;
const checked = async (claim: object, ...input: string[]): Promise<CheckAnswer> => {
  const { out, err } = await restow('check', file(claim), ...input, '-o', 'json');
  expect(out, err).not.toBe('');
  return JSON.parse(out);
};
const shop = (...objects: Parameters<typeof dumpOf>): string =>
  file(dumpOf(machines(THREE), anchors(THREE), ...objects));

describe('the route of a call', () => {
  test.each([
    ['Traefik', TRAEFIK, 1402],
    ['ingress-nginx', NGINX, 1402],
    ['ingress-nginx with its flag', { ...NGINX, args: ['--enable-topology-aware-routing'] }, 0],
    ['an application', { image: 'example.com/traefik-exporter:1' }, 0],
  ])('from %s to a Service with local routing', async (_, container, charge) => {
    const found = await plan(
      shop(
        app('web', THREE, container),
        app('api', THREE),
        service('api', { trafficDistribution: 'PreferClose' }),
      ),
      ...CALLS,
    );
    expect([movesOf(found), trafficOf(found)]).toEqual([[], [charge, charge]]);
  });

  test.each([
    ['Traefik calls it', [app('web', THREE, TRAEFIK)]],
    ['a headless Service selects its pods too', [app('web', THREE), HEADLESS]],
  ])('a Service gets no patch if %s', async (_, objects) => {
    const { steps, localRouting } = await report(
      shop(...objects, app('api', THREE), service('api')),
      ...CALLS,
    );
    expect([localRouting, steps.find(({ id }) => id === 'local-routing')]).toEqual([undefined, undefined]);
  });

  test("follows Istio's annotation on the Namespace", async () => {
    const annotations = { 'networking.istio.io/traffic-distribution': 'PreferClose' };
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', annotations } };
    const meshed = [app('web', THREE, {}, AMBIENT), app('api', 'a2 b2 c2', {}, AMBIENT), service('api')];
    const found = await plan(shop(machines('a2 b2 c2'), namespace, ...meshed), ...CALLS);
    expect([trafficOf(found), monthly(found.bill.whole.saved)]).toEqual([[0, 0], 420]);
  });

  test('saves nothing while it is unknown, and its rise is billed', async () => {
    const dump = shop(app('web', 'a1 a1 b1', {}, AMBIENT), app('api', 'a1 c1'), service('api'));
    const usual = await plan(dump, ...CALLS, '--pack');
    expect([movesOf(usual), trafficOf(usual)]).toEqual([[], [1402, 1402]]);
    // The even route would cost 701 more than today, and a local one 1,402 more.
    const moved = [
      { moves: [{ workload: 'shop/api', replica: 'api-0', from: 'a1', to: 'c1', mode: 'surge' }] },
    ];
    const { recomputed } = await checked({ slots: moved }, dump, ...CALLS);
    expect(monthly(recomputed.bill.traffic?.after)).toBe(2803);
  });

  test('a callee with a dropped call stays in its zones, also in a run', async () => {
    const objects = [app('monitor', 'a1'), app('api', SIX), app('db', 'a2'), service('api', SAME_ZONE)];
    const calls = [call('monitor', 'api', '10k'), call('api', 'db', '3M')];
    const known = await snapshotOf(
      file(dumpOf(machines(SIX), anchors(SIX), ...objects)),
      ...network(...calls),
    );
    const changesZone = (found: Plan): boolean =>
      found.slots.some(({ moves }) =>
        moves.some(({ workload, from, to }) => workload === 'shop/api' && from[0] !== to[0]),
      );
    expect(changesZone(await plan(file(known)))).toBe(true);
    const strangers = calleesOfStrangers(
      [...calls, call('gone', 'api')],
      new Set(['shop/monitor', 'shop/api']),
    );
    const found = await plan(file(withUnknownCallers(known, strangers)));
    expect(changesZone(found)).toBe(false);
    expect(underRules(known, carriedBy(found)).facts?.partlyCalled).toEqual(['shop/api']);
  });
});

describe('topology hints', () => {
  const hinted = (hosts: string): string =>
    file(
      dumpOf(
        machines(SIX),
        anchors('a1 a2 b1 b2 c1'),
        app('web', THREE),
        app('api', hosts),
        service('api', {}, HINTS),
      ),
    );
  const dump = hinted('a1 b1 c2');
  const FREE = ['--prices', file({ trafficPrices: [] })];

  test('stay on in a plan for a saving, even if the node is empty already', async () => {
    for (const each of [dump, hinted(THREE)]) expect(nodesToRemove(await plan(each, ...CALLS))).toEqual([]);
  });

  test('keep a node where traffic is unknown, and none where it is free', async () => {
    expect(nodesToRemove(await plan(dump, '--work-limit', '30000'))).toEqual([]);
    expect(nodesToRemove(await plan(dump, ...CALLS, ...FREE, '--work-limit', '30000'))).toEqual(['c2']);
  });

  test('are a rule of the checker, except for a plan of an earlier release that warned of them', async () => {
    const slots = [
      { moves: [{ workload: 'shop/api', replica: 'api-2', from: 'c2', to: 'c1', mode: 'surge' }] },
    ];
    const broken = async (claim: object): Promise<string[]> =>
      (await checked(claim, dump, ...CALLS)).violations.map(({ rule }) => rule);
    expect(await broken({ slots })).toEqual(['topology-hints']);
    const earlier = await plan(dump, ...FREE);
    const message = 'More traffic then crosses zones than the plan counts.';
    expect(await broken(earlier)).toEqual(['topology-hints']);
    expect(
      await broken({ ...earlier, warnings: [{ code: 'hints-off', subject: 'shop/api', message }] }),
    ).toEqual([]);
  });

  test('that a drain turns off are billed', async () => {
    const found = await plan(dump, ...CALLS, '--drain', 'c2', '--keep', 'a1,a2,b1,b2,c1');
    expect([movesOf(found), trafficOf(found)]).toEqual([['c2>c1'], [0, 1402]]);
  });

  test('stay on where a drain or a repair need not turn them off', async () => {
    for (const each of [dump, hinted(THREE)]) {
      const repaired = await plan(each, ...CALLS, '--repair');
      expect([nodesToRemove(repaired), trafficOf(repaired)]).toEqual([[], [0, 0]]);
    }
    const apps = [
      app('web', THREE),
      app('api', 'a1 b1 c2'),
      app('job', 'a3 b3 c3'),
      service('api', {}, HINTS),
    ];
    const wider = file(dumpOf(machines(`${SIX} a3 b3 c3`), anchors('a1 a2 b1 b2 c1'), ...apps));
    const drained = await plan(wider, ...CALLS, '--drain', 'a3,b3,c3');
    expect([nodesToRemove(drained), trafficOf(drained)[1]]).toEqual([['a3', 'b3', 'c3'], 0]);
  });

  test("count in the agent's guard", async () => {
    const priced = await snapshotOf(dump, ...CALLS);
    const request = { snapshot: { ...priced, trafficPrices: [] }, options: {} };
    const added = addedTrafficCost({ request, plan: await plan(file(request.snapshot)) }, priced);
    expect(monthly(formatMoney(added))).toBe(1402);
  });

  test('give way to trafficDistribution in the step, which frees the node', async () => {
    const { steps, localRouting } = await report(dump, ...CALLS);
    expect(steps.find(({ id }) => id === 'local-routing')).toMatchObject({
      status: 'saves',
      monthlySaving: '140.16',
    });
    expect(JSON.parse(localRouting?.[0].patch ?? '')).toMatchObject({
      metadata: { annotations: { 'service.kubernetes.io/topology-mode': null } },
      spec: SAME_ZONE,
    });
  });

  test('that are off today are replaced too', async () => {
    const off = shop(
      machines('a2 a3 a4'),
      app('pad', 'a2 a3 a4'),
      app('web', THREE),
      app('api', THREE),
      service('api', {}, HINTS),
    );
    expect((await report(off, ...CALLS)).localRouting).toMatchObject([
      { monthlySaving: '1401.6', patch: expect.stringContaining('topology-mode":null') },
    ]);
  });
});

describe('local routing', () => {
  const cluster = (spec: object): string =>
    shop(machines('a2 b2 c2'), app('web', THREE), app('api', 'a2 b2 c2'), service('api', { ...spec }));
  const dump = cluster({});

  test('is a step that stands alone, and the default plan gathers no pods', async () => {
    const { plan: usual, steps, gathering, monthlySaving } = await report(dump, ...CALLS);
    expect([monthlySaving, gathering, trafficOf(usual)]).toEqual(['420.48', undefined, [1402, 1402]]);
    expect(steps.filter(({ options }) => options.localRouting)).toMatchObject([
      { id: 'local-routing', standsAlone: true, flags: ['--local-routing'], monthlySaving: '1822.08' },
    ]);
  });

  test('is a row with its whole saving', async () => {
    const { text } = await restow('plan', dump, ...CALLS, '--steps', 'local-routing');
    expect(text).toMatch(/1,822 Keep traffic within zones: \d+ moves, patch the Services --local-routing/);
  });

  test('gives the plan of the patched cluster', async () => {
    const { plan: found, headline, next } = await report(dump, ...CALLS, '--local-routing');
    expect(found.bill).toEqual({
      ...(await plan(cluster(SAME_ZONE), ...CALLS)).bill,
      whole: found.bill.whole,
    });
    expect(headline).toMatch(/1,822 USD .*: 1 Service patched, 6 → 3 nodes/);
    expect([found.options.keepLoad, next.action]).toEqual([true, 'patch']);
  });

  test('prints its patches', async () => {
    const { out } = await restow('plan', dump, ...CALLS, '--local-routing', '-o', 'patches');
    expect(parseYaml(out)).toEqual([
      { apiVersion: 'v1', kind: 'Service', metadata: { name: 'api', namespace: 'shop' }, spec: SAME_ZONE },
    ]);
    expect(out).toContain(
      `# kubectl patch service api -n shop --type merge -p '${JSON.stringify({ spec: SAME_ZONE })}'`,
    );
  });

  test('is refused by checks and approvals until the Services are patched', async () => {
    const found = await plan(dump, ...CALLS, '--local-routing');
    const refused = await restow('check', file(found), dump);
    expect([refused.code, refused.text]).toEqual([1, expect.stringContaining('kubectl patch service api')]);
    expect((await restow('check', file(found), cluster(SAME_ZONE))).code).toBe(0);
    const objectionOn = async (objects: string) =>
      verdictOn(found, await snapshotOf(objects, ...CALLS), { repairs: true }).objection;
    expect(await objectionOn(dump)).toContain('Patch its Services first');
    expect(await objectionOn(cluster(SAME_ZONE))).toBeUndefined();
  });

  test('says so if no patch helps', async () => {
    const { warnings } = await report(cluster(SAME_ZONE), ...CALLS, '--local-routing');
    expect(warnings.map(({ message }) => message).join()).toContain('localRouting has no effect');
  });

  test('a removal that costs more traffic than it saves is not planned', async () => {
    const objects = [
      app('web', 'a1 a1 a1 b1 b1', {}, { annotations: { 'restow.dev/movable': 'false' } }),
      app('api', 'a2 a2 a2 b1 b1'),
      service('api'),
    ];
    const full = app(
      'db',
      'a1',
      { resources: { requests: { cpu: '3200m' } } },
      { annotations: { 'restow.dev/movable': 'false' } },
    );
    const tight = file(dumpOf(machines('a1 a2 b1 b2'), anchors('b2'), full, ...objects));
    expect(movesOf(await plan(tight, ...CALLS, '--pack', '--work-limit', '30000'))).toEqual([]);
    const cheap = await plan(tight, ...network(call('web', 'api', '1M')), '--pack', '--work-limit', '30000');
    expect([nodesToRemove(cheap), trafficOf(cheap)]).toEqual([['a2'], [50, 63]]);
  });

  test('a price of communication gathers as before', async () => {
    const found = await plan(dump, ...CALLS, '--communication-price', '0.000001', '--zone-latency', '1000');
    expect(trafficOf(found)[1]).toBeLessThan(1402);
  });
});
