import { describe, expect, test } from 'vitest';
import { nodesToRemove } from '../../../src/model/plan/removable.ts';
import { harness, NO_RESERVE } from '../client/commands/harness.ts';
import {
  anchors,
  app,
  call,
  daemonSet,
  dumpOf,
  HINTS,
  machines,
  monthly,
  ONE_TYPE,
  SAME_ZONE,
  service,
} from './routed-clusters.ts';

type Json = Record<string, unknown>;

const { file, restow, plan, report } = harness([
  ...NO_RESERVE,
  '--steps',
  'local-routing',
  '--prices',
  harness().file(ONE_TYPE),
]);
const THREE = 'a1 b1 c1';
const network = (...calls: object[]): string[] => ['--network', file({ calls })];
const CALLS = network(call('web', 'api'));
const CLOSE = { trafficDistribution: 'PreferClose' };

const web = (container: Json, parts = {}): Json[] => app('web', THREE, container, parts);
const istio = (tag: string): Json => ({ name: 'istio-proxy', image: `registry:5000/istio/proxyv2${tag}` });
const gateway = (tag: string): Json[] =>
  web(
    { image: `envoyproxy/envoy:distroless-${tag}` },
    { labels: { app: 'web', 'app.kubernetes.io/managed-by': 'envoy-gateway' } },
  );
const nginx = (tag: string): Json[] =>
  web({
    image: `registry.k8s.io/ingress-nginx/controller:${tag}`,
    args: ['--enable-topology-aware-routing'],
  });
const plugin = (name: string, image: string): Json[] => daemonSet('network', THREE, {}, { name, image });
const cilium = (tag: string): Json[] => [
  ...web({}),
  ...plugin('cilium-agent', `quay.io/cilium/cilium:${tag}@sha256:00`),
];
const OVN = plugin('ovnkube-controller', 'quay.io/openshift@sha256:00');
const shop = (callers: Json[], spec: Json = {}, annotations: Json = {}): string =>
  file(
    dumpOf(machines(THREE), anchors(THREE), callers, app('api', THREE), service('api', spec, annotations)),
  );

/** The ways of asking that each caller follows, and the value of its patch. */
const CALLERS: [string, Json[], follows: string, patch?: string][] = [
  ['Istio 1.28', web(istio(':1.28.1')), 'PreferClose PreferSameZone', 'PreferSameZone'],
  ['Istio 1.25', web(istio(':1.25.0-distroless')), 'PreferClose', 'PreferClose'],
  ['Istio 1.24', web(istio(':1.24.3')), ''],
  ['Istio by digest', web(istio('@sha256:00')), 'PreferClose PreferSameZone', 'PreferClose'],
  [
    'ambient',
    web({}, { annotations: { 'ambient.istio.io/redirection': 'enabled' } }),
    'PreferClose PreferSameZone',
    'PreferClose',
  ],
  ['Linkerd', web({ name: 'linkerd-proxy' }), 'hints PreferClose PreferSameZone', 'PreferSameZone'],
  ['Kuma', web({ name: 'kuma-sidecar' }), ''],
  ['Consul', web({ name: 'consul-dataplane' }), ''],
  ['Envoy Gateway 1.6', gateway('v1.36.2'), 'hints PreferClose PreferSameZone', 'PreferSameZone'],
  ['Envoy Gateway 1.4', gateway('v1.34.1'), 'hints PreferClose', 'PreferClose'],
  ['Envoy Gateway 1.3', gateway('v1.33.1'), ''],
  ['ingress-nginx 1.13', nginx('v1.13.0'), 'hints PreferClose', 'PreferClose'],
  ['ingress-nginx 1.12', nginx('v1.12.0'), 'hints'],
  ['NGINX Gateway Fabric', web({ image: 'ghcr.io/nginx/nginx-gateway-fabric/nginx:2.6.5' }), ''],
  ['NGINX Plus', web({ image: 'private-registry.nginx.com/nginx-ic/nginx-plus-ingress:5.0.0' }), ''],
  ['Cilium 1.20', cilium('v1.20.1'), 'hints PreferClose PreferSameZone', 'PreferSameZone'],
  ['Cilium 1.19', cilium('v1.19.1'), 'hints PreferClose', 'PreferClose'],
  ['OVN-Kubernetes', [...web({}), ...OVN], ''],
  [
    'Istio beside OVN-Kubernetes',
    [...web(istio(':1.28.1')), ...OVN],
    'PreferClose PreferSameZone',
    'PreferSameZone',
  ],
];

test.each(CALLERS)(
  '%s is billed by the routing that it follows, and gets a patch that it follows',
  async (_, callers, follows, value) => {
    const asking = {
      hints: shop(callers, {}, HINTS),
      PreferClose: shop(callers, CLOSE),
      PreferSameZone: shop(callers, SAME_ZONE),
    };
    for (const [way, dump] of Object.entries(asking)) {
      const { bill } = await plan(dump, ...CALLS, '--max-moves', '0');
      expect(monthly(bill.traffic?.before), way).toBe(follows.includes(way) ? 0 : 1402);
    }
    const { localRouting, steps, plan: usual } = await report(shop(callers), ...CALLS);
    expect(localRouting?.map(({ patch }) => JSON.parse(patch).spec.trafficDistribution)).toEqual(
      value && [value],
    );
    expect(steps.find(({ id }) => id === 'local-routing')?.monthlySaving).toBe(value && '1401.6');
    if (value) expect(usual.slots).toEqual([]);
  },
);

describe('the step local-routing', () => {
  test.each([
    [web(istio(':1.28.1')), 'no DestinationRule has outlierDetection or localityLbSetting'],
    [web(istio('@sha256:00')), 'Istio is 1.25 or later, and no DestinationRule'],
    [cilium('v1.19.1'), 'Cilium has loadBalancer.serviceTopology=true'],
  ])('names its condition in every view, and so does its plan', async (callers, condition) => {
    for (const view of [[], ['-o', 'wide'], ['-o', 'markdown']])
      expect((await restow('plan', shop(callers), ...CALLS, ...view)).text).toContain(`Only if ${condition}`);
    expect((await restow('plan', shop(callers), ...CALLS, '--local-routing')).text).toContain(
      `only if ${condition}`,
    );
  });

  test('has no condition from a plugin that its callers do not use', async () => {
    const callers = [...web({ name: 'linkerd-proxy' }), ...plugin('cilium-agent', 'cilium:v1.20.0')];
    const { steps } = await report(shop(callers), ...CALLS);
    expect(steps.map(({ id, condition }) => [id, condition]).at(-1)).toEqual(['local-routing', undefined]);
  });

  test('counts nothing for a caller that ignores the patch', async () => {
    const callers = [...web(istio(':1.28.1')), ...app('old', THREE, istio(':1.22.0'))];
    const { localRouting } = await report(shop(callers), ...network(call('web', 'api'), call('old', 'api')));
    expect(localRouting).toMatchObject([{ monthlySaving: '1401.6' }]);
  });

  test('replaces a value that the callers ignore, and its plan waits for that', async () => {
    const ignored = shop(cilium('v1.19.1'), SAME_ZONE);
    const { localRouting, plan: usual } = await report(ignored, ...CALLS);
    expect([localRouting, usual.slots]).toMatchObject([
      [{ monthlySaving: '1401.6', patch: JSON.stringify({ spec: CLOSE }) }],
      [],
    ]);
    const patched = file(await plan(ignored, ...CALLS, '--local-routing'));
    const codeOn = async (dump: string): Promise<number> => (await restow('check', patched, dump)).code;
    expect([await codeOn(ignored), await codeOn(shop(cilium('v1.19.1'), CLOSE))]).toEqual([1, 0]);
  });

  test('asks Istio for no hints on an old cluster', async () => {
    const old = (callers: Json[]): string =>
      file(
        dumpOf(machines(THREE, {}, 'v1.29.0'), anchors(THREE), callers, app('api', THREE), service('api')),
      );
    expect((await report(old(web(istio(':1.28.1'))), ...CALLS)).localRouting).toBeUndefined();
    expect((await report(old(cilium('v1.14.0')), ...CALLS)).localRouting).toHaveLength(1);
  });

  test('is not offered for a stored snapshot that does not name its mesh', async () => {
    const { snapshot } = JSON.parse(
      (await restow('snapshot', shop(web({ name: 'kuma-sidecar' })), ...CALLS, '-o', 'json')).out,
    );
    delete snapshot.facts.routing.routers;
    expect((await report(file(snapshot))).localRouting).toBeUndefined();
  });
});

test('hints keep no node for callers that ignore them', async () => {
  const objects = [
    machines('a1 a2 b1 b2 c1 c2'),
    anchors('a1 a2 b1 b2 c1'),
    app('api', 'a1 b1 c2'),
    service('api', {}, HINTS),
  ];
  const found = await plan(file(dumpOf(...objects, web(istio(':1.28.1')))), ...CALLS);
  expect([nodesToRemove(found), found.warnings.filter(({ code }) => code.startsWith('hints'))]).toEqual([
    ['c2'],
    [],
  ]);
});

test('a bill that rests on a setting of the network plugin says so, and only with calls', async () => {
  const dump = shop(cilium('v1.20.1'), SAME_ZONE);
  expect((await restow('plan', dump, ...CALLS)).text).toContain('loadBalancer.serviceTopology=true');
  expect((await restow('plan', dump, '-o', 'wide')).text).not.toContain('serviceTopology');
});

test('the sentence on the gap says what the objective leaves out', async () => {
  const caveat = 'apart from what gathering pods could save on 1,402 USD a month of traffic';
  expect((await restow('plan', shop(web({})), ...CALLS)).text).toContain(caveat);
  expect((await restow('plan', shop(web({})), ...CALLS, '-o', 'wide')).text).toContain(caveat);
  expect((await restow('plan', shop(web({})), ...CALLS, '--hold-locations')).text).not.toContain(
    'apart from',
  );
});
