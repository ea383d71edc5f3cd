/** Clusters across clouds and sites, and what their reports must say. The command is tested with all, and the service with some. */
import { expect } from 'vitest';
import type { Report } from '../../../src/planning/report/format.ts';
import { anchors, apps, aws, google, hetzner, openStack, REGION, unlabelled } from '../kubernetes/clouds.ts';
import { nodePool, POOL, requesting, TYPE, ZONE } from '../kubernetes/machines.ts';
import { deployment, list, statefulSet } from '../kubernetes/objects.ts';

type Json = Record<string, unknown>;

export interface CloudCase {
  objects?: Json;
  snapshot?: Json;
  prices?: Json;
  network?: Json;
  add?: Json;
  catalog?: true;
  crossRegions?: true;
  options?: Json;
  verify: (report: Report) => void;
}

export const BRIEFLY = { reserve: 'none', workLimit: 20_000 };

const said = ({ risks = [] }: Report): string => risks.map(({ message }) => message).join('\n');
const causes = ({ risks = [] }: Report): string[] => risks.map(({ code, cause = code }) => cause);
const offers = ({ plan }: Report) => plan.options.openable ?? [];
const removes = (count: number) => (report: Report) => expect(report.nodesToRemove).toHaveLength(count);

function offersOnlyIn(place: string): CloudCase['verify'] {
  return (report) =>
    expect(new Set(offers(report).map(({ location }) => location))).toEqual(new Set([place]));
}

const TWO_CLOUDS = list(aws('a1'), google('g1'), apps('a1 g1'));
const SERVERS = [...hetzner('h1 h2'), ...apps('h1 h2')];
export const BESIDE_AWS = list(
  hetzner('h1 h2', { type: 'cx43' }),
  aws('a1', { type: 'c6a.xlarge' }),
  apps('h1 h2 a1'),
);
const OUTPOST = { labels: { 'topology.ebs.csi.aws.com/outpost-id': 'op-1' } };
const AGENT = { 'node-role.kubernetes.io/agent': '' };
const EDGE = { labels: { ...AGENT, 'node-role.kubernetes.io/edge': '' } };
const BRAZIL = { region: 'sa-east-1', type: 'm6a.xlarge' };
const SECOND_ZONE = { labels: { [ZONE]: 'us-east-1b' } };
const DATABASE = statefulSet('db', ['a1'], requesting({ cpu: '3500m' }));
const calling = (from: string) => ({ calls: [{ from, to: 'shop/db', stress: '5M' }] });
const SAVINGS_PLAN = { spendPerHour: 0.14, discountPercent: 27 };

/** The cheapest plan parts `api` from its database. */
function egress(stress: string, measured = 'gcp-belgium'): Json {
  const allocatable = { cpu: 4 };
  return {
    nodes: [
      { name: 'aws-1', location: 'aws-ireland', pricePerHour: 0.214, allocatable },
      { name: 'aws-2', location: 'aws-ireland', pricePerHour: 0.214, allocatable },
      { name: 'gcp-1', location: 'gcp-belgium', pricePerHour: 0.147, allocatable },
    ],
    workloads: [
      { name: 'db', requests: { cpu: 3.5 }, replicas: { 'aws-1': 1 }, movable: false },
      { name: 'api', requests: { cpu: 1 }, replicas: { 'aws-2': 1 } },
      { name: 'batch', requests: { cpu: 2 }, replicas: { 'gcp-1': 1 } },
    ],
    latency: { pairs: [{ from: 'aws-ireland', to: measured, microseconds: 16_000 }] },
    calls: [{ from: 'api', to: 'db', stress, maxLatencyMicroseconds: 20_000 }],
  };
}

export const TWO_CLOUD_CASES: Record<string, CloudCase> = {
  'each cloud offers only its own types': {
    objects: TWO_CLOUDS,
    catalog: true,
    verify: (report) => {
      const sold = offers(report).map(
        ({ location, labels }) => `${location} ${labels?.[TYPE].includes('.') ? 'aws' : 'google'}`,
      );
      expect(new Set(sold)).toEqual(new Set(['us-east-1a aws', 'us-central1-b google']));
    },
  },
  'a NodePool launches in its own cloud': {
    objects: list(aws('a1', { labels: { [POOL]: 'main' } }), nodePool(), google('g1'), apps('a1 g1')),
    catalog: true,
    verify: offersOnlyIn('us-east-1a'),
  },
  "new nodes have their region's price level": {
    objects: list(aws('a1 a2'), aws('s1', BRAZIL), anchors('a1 a2'), apps('s1')),
    prices: { nodePrices: { a1: 0.192, a2: 0.192, s1: 0.2754 } },
    catalog: true,
    verify: (report) => {
      const price = offers(report).find(({ name }) => name === 'c6a-large-sa-east-1a')?.pricePerHour;
      expect(Number(price)).toBeCloseTo((0.0765 * 0.2754) / 0.1728, 4);
    },
  },
  "added pods get a node with their cloud's labels": {
    objects: list(
      aws('a1', { labels: { cloud: 'aws' } }),
      google('g1', { labels: { cloud: 'google' } }),
      anchors('a1 g1', '3'),
    ),
    add: deployment('new', ['g1'], {
      template: requesting({ cpu: '2' }, { nodeSelector: { cloud: 'google' } }).spec,
    })[0],
    verify: ({ plan }) => expect(plan.room?.places[0].node).toContain('us-central1-b-new'),
  },
  'an evacuated region offers no node': {
    objects: TWO_CLOUDS,
    catalog: true,
    options: { evacuate: { selector: { [REGION]: 'us-central1' } } },
    verify: offersOnlyIn('us-east-1a'),
  },
  'an evacuated zone offers no node': {
    objects: list(aws('a1'), aws('a2', SECOND_ZONE), apps('a1 a2', '3')),
    catalog: true,
    options: { evacuate: { matchExpressions: [{ key: ZONE, operator: 'In', values: ['us-east-1a'] }] } },
    verify: offersOnlyIn('us-east-1b'),
  },
  'a node that is evacuated for lacking a label is replaced in its zone': {
    objects: list(
      aws('a1'),
      aws('a2', { labels: { 'topology.k8s.aws/zone-id': 'use1-az1' } }),
      apps('a1 a2', '3'),
    ),
    catalog: true,
    options: {
      evacuate: { matchExpressions: [{ key: 'topology.k8s.aws/zone-id', operator: 'DoesNotExist' }] },
    },
    verify: offersOnlyIn('us-east-1a'),
  },
  'an evacuated type is replaced in its zone': {
    objects: list(aws('a1'), apps('a1')),
    catalog: true,
    options: { evacuate: { selector: { [TYPE]: 'm5.xlarge' } } },
    verify: offersOnlyIn('us-east-1a'),
  },
  'a guessed price gives up no node for a large cloud': {
    crossRegions: true,
    objects: BESIDE_AWS,
    verify: (report) => {
      expect(report.nodesToRemove).toEqual(['a1']);
      expect(said(report)).toContain('The plan keeps h1, h2 until you state their prices.');
      expect(report.nodes.find(({ name }) => name === 'h1')).toMatchObject({
        reason: expect.stringContaining('guess'),
      });
    },
  },
  'a stated price frees its node': {
    crossRegions: true,
    objects: BESIDE_AWS,
    prices: { nodePrices: { h1: 0.02 } },
    verify: ({ nodesToRemove }) => expect(nodesToRemove).toEqual(['a1', 'h1']),
  },
  'a drain may name a node with a guessed price': {
    objects: BESIDE_AWS,
    options: { drain: { nodes: ['h1'] } },
    verify: ({ nodesToRemove }) => expect(nodesToRemove).toContain('h1'),
  },
  'servers are packed beside a cloud node that must stay': {
    objects: list(SERVERS, aws('a1'), anchors('a1', '3900m')),
    verify: removes(1),
  },
  'servers are packed beside a tainted cloud node': {
    objects: list(SERVERS, aws('a1', { spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } })),
    verify: ({ nodesToRemove }) => expect(nodesToRemove).toEqual([expect.stringMatching(/^h/)]),
  },
  'unlabelled nodes are packed': {
    crossRegions: true,
    objects: list(unlabelled('o1 o2'), aws('a1'), apps('o1 o2 a1')),
    verify: removes(2),
  },
  'a flavour with the name of an AWS type keeps no node': {
    crossRegions: true,
    objects: list(
      openStack('o1 o2'),
      openStack('o3', { type: 'm5.xlarge', region: 'two' }),
      apps('o1 o2 o3'),
    ),
    verify: removes(2),
  },
  'much traffic without a stated price keeps its caller in place': {
    snapshot: egress('2M'),
    verify: ({ plan }) =>
      expect(plan.placement[0]).toEqual({ workload: 'default/api', nodes: { 'aws-2': 1 } }),
  },
  'little traffic without a stated price is billed at an estimate': {
    snapshot: egress('1k'),
    verify: (report) => {
      expect(report).toMatchObject({ isEstimated: true, plan: { estimatedTraffic: { after: '0.000756' } } });
      expect(said(report)).toContain('the plan adds 0.552 USD a month at those rates');
    },
  },
  ...Object.fromEntries(
    Object.entries({ 'one zone': {}, 'two zones': SECOND_ZONE }).map(
      ([zones, second]): [string, CloudCase] => [
        `traffic from ${zones} to an unlabelled node is counted`,
        {
          objects: list(aws('a1'), aws('a2', second), unlabelled('o1'), anchors('o1'), DATABASE, apps('a2')),
          crossRegions: true,
          network: calling('shop/on-a2'),
          verify: ({ risks }) =>
            expect(risks?.find(({ cause }) => cause === 'added-traffic')?.message).toContain('adds 26280 GB'),
        },
      ],
    ),
  ),
  'traffic to an unlabelled node invents no saving': {
    crossRegions: true,
    objects: list(aws('a1'), unlabelled('o1'), anchors('o1'), DATABASE, apps('o1', '100m')),
    network: calling('shop/on-o1'),
    verify: ({ monthlySaving }) => expect(monthlySaving).toBe('0'),
  },
  "moves between a small provider's sites rank low": {
    objects: list(hetzner('h1'), hetzner('h2', { region: 'nbg1' }), apps('h1 h2')),
    verify: (report) => expect(causes(report)).toContain('unknown-traffic-cost'),
  },
  'an unknown latency gets one line': {
    snapshot: egress('2M', 'gcp-belgum'),
    verify: ({ risks }) =>
      expect(risks?.slice(0, 2).map(({ message }) => message)).toEqual([
        expect.stringContaining('losing the zone aws-ireland'),
        'Unknown latency may block moves: aws-ireland -> gcp-belgium.',
      ]),
  },
  'no saving crosses to KubeEdge': {
    objects: list(aws('c1'), aws('e1', EDGE), anchors('e1'), apps('c1')),
    verify: removes(0),
  },
  'ingress nodes are no KubeEdge': {
    objects: list(aws('c1', { labels: AGENT }), aws('e1', EDGE), anchors('e1'), apps('c1')),
    verify: removes(1),
  },
  'an Outpost is prepaid': { objects: list(aws('o1 o2', OUTPOST), apps('o1 o2')), verify: removes(0) },
  'a region loses its last worker to an estimate': {
    crossRegions: true,
    objects: list(aws('a1'), aws('s1', BRAZIL), apps('a1 s1')),
    verify: (report) => {
      expect(causes(report).slice(0, 4)).toEqual([
        'last-region-node',
        'fatal-zone-loss',
        'added-traffic',
        'regional-prices',
      ]);
      expect(said(report)).toMatch(/us-east-1 loses its last worker.*--keep a1/);
    },
  },
  ...Object.fromEntries(
    Object.entries({
      'zones that look like two regions': [
        ...openStack('a', { region: 'fra', labels: { [ZONE]: 'fra-dc1-a' } }),
        ...openStack('b', { region: 'fra', labels: { [ZONE]: 'fra-dc2-a' } }),
      ],
      'a node without a zone': [
        ...aws('a'),
        ...aws('b', { type: 'k3s', labels: { [ZONE]: undefined }, spec: { providerID: 'k3s://b' } }),
      ],
    }).map(([name, nodes]): [string, CloudCase] => [
      `one region with ${name} loses no last worker`,
      {
        objects: list(nodes, apps('a b')),
        verify: (report) => {
          removes(1)(report);
          expect(causes(report)).not.toContain('last-region-node');
        },
      },
    ]),
  ),
  "latencies and traffic prices may name the zones' regions, whatever the labels say": {
    objects: list(
      aws('a', { region: 'us', labels: { [ZONE]: 'us-east-1a' } }),
      aws('b', { region: 'eu', labels: { [ZONE]: 'eu-west-1a' } }),
      apps('a b'),
    ),
    network: {
      calls: [{ from: 'shop/on-a', to: 'shop/on-b', stress: '1k', maxLatencyMicroseconds: 90_000 }],
      latency: { pairs: [{ from: 'us-east-1', to: 'eu-west-1', microseconds: 70_000 }] },
    },
    prices: { trafficPrices: [{ from: 'us-east-1', to: 'eu-west-1', pricePerGB: 0.5 }] },
    verify: ({ plan }) =>
      expect(JSON.stringify(plan.warnings)).not.toMatch(/no-latency|unused-traffic-price/),
  },
  'new nodes are in the one region of such zones': {
    objects: list(
      aws('a', { region: 'fra', labels: { [ZONE]: 'fra-dc1-a' } }),
      aws('b', { region: 'fra', labels: { [ZONE]: 'fra-dc2-a' } }),
      apps('a b'),
    ),
    catalog: true,
    verify: (report) => {
      expect(report.nodesToRemove).toEqual(['a', 'b']);
      expect(said(report)).not.toMatch(/last worker|ignore the region/);
    },
  },
  "Hetzner's European locations share their load balancers": {
    objects: list(
      hetzner('f'),
      hetzner('n', { region: 'nbg1' }),
      hetzner('h', { region: 'hel1' }),
      apps('f n h'),
    ),
    verify: (report) => {
      removes(2)(report);
      expect(causes(report)).not.toContain('last-region-node');
    },
  },
  "Hetzner's other network zones do not": {
    objects: list(
      hetzner('f'),
      hetzner('n', { region: 'nbg1' }),
      hetzner('a', { region: 'ash' }),
      anchors('a'),
      apps('f n'),
    ),
    verify: (report) => expect(said(report)).toMatch(/eu-central loses its last worker.*--keep f/),
  },
  "a cluster in one cloud buys no other cloud's type": {
    objects: list(aws('a1 a2'), apps('a1 a2', '3')),
    prices: {
      prices: [
        { instanceType: 'm5.xlarge', pricePerHour: 0.192 },
        { instanceType: 'm6a.xlarge', pricePerHour: 0.173 },
        { instanceType: 'e2-standard-4', pricePerHour: 0.134 },
      ],
    },
    catalog: true,
    verify: (report) => {
      const types = offers(report).map(({ labels }) => labels?.[TYPE]);
      expect(types).toContain('m6a.xlarge');
      expect(types).not.toContain('e2-standard-4');
    },
  },
  'a cordoned node can be the last worker': {
    crossRegions: true,
    objects: list(aws('a1', { spec: { unschedulable: true } }), google('g1'), apps('a1 g1')),
    verify: (report) => expect(causes(report)).toContain('last-region-node'),
  },
  'a drained region needs neither warning': {
    objects: TWO_CLOUDS,
    options: { drain: { nodes: ['a1'] } },
    verify: (report) => expect(said(report)).not.toMatch(/last worker|ignore the region/),
  },
  'a commitment names its cloud': {
    crossRegions: true,
    objects: TWO_CLOUDS,
    prices: { commitments: [{ ...SAVINGS_PLAN, cloud: 'aws' }] },
    verify: (report) =>
      expect([report.nodesToRemove, said(report)]).toEqual([
        ['g1'],
        expect.not.stringContaining('several clouds'),
      ]),
  },
};
