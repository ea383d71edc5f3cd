import { expect, test } from 'vitest';
import { ObjectSet } from '../../../../src/kubernetes/objects/object-set.ts';
import { fromDollars } from '../../../../src/model/bill/usual-rates.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import { mistakesIn } from '../../../../src/model/request/refuse-mistakes.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { complete } from '../../../../src/model/values/steps.ts';
import { type Sources, toCluster, toObservedCluster } from '../../../../src/planning/request.ts';
import { parsePrices } from '../../../../src/prices/parse.ts';
import { deployment, node } from '../../kubernetes/objects.ts';

type Machine = [type: string, cpu: number, memoryGi: number, gpus?: number];

const SMALL: Machine = ['m5.xlarge', 4, 16];
const LARGE: Machine = ['m6i.8xlarge', 32, 128];
const AZURE: Machine = ['Standard_D4s_v5', 4, 16];
const METAL: Machine = ['own', 128, 2048];
const NAMES = ['n1', 'n2'];

const labelsOf = ([type]: Machine) => ({
  'node.kubernetes.io/instance-type': type,
  'topology.kubernetes.io/region': 'eastus',
});
const sizeOf = ([, cpu, memoryGi, gpus]: Machine) => ({
  cpu,
  memory: `${memoryGi}Gi`,
  ...(gpus && { 'nvidia.com/gpu': gpus }),
});
const objectsOf = (machine: Machine, annotations = {}) => [
  ...NAMES.map((name) => node(name, sizeOf(machine), { labels: labelsOf(machine), annotations })),
  ...deployment('web', NAMES),
];

function dumpOf(machine: Machine, annotations = {}): ObjectSet {
  const dump = new ObjectSet();
  for (const object of objectsOf(machine, annotations)) dump.add(object, 'dump');
  return dump;
}

function snapshotOf(machine: Machine, currency: string | undefined): Snapshot {
  const nodes = NAMES.map((name) => ({ name, allocatable: sizeOf(machine), labels: labelsOf(machine) }));
  return { ...(currency && { currency }), nodes, workloads: [] };
}

const book = (text: string) => parsePrices(text, () => undefined);

/** The price of n1 and what was said about it, or the error. */
function priced(sources: Sources): { price?: number; said: string } {
  const answer = toCluster({ ...sources, deferOffers: () => undefined }, {});
  if ('errors' in answer) return { said: answer.errors[0].message };
  const { nodes, warnings = [] } = answer.snapshot;
  const said = warnings.flatMap(({ message }) => (message.startsWith('prices: ') ? message : [])).join();
  return { price: Number(nodes[0].pricePerHour), said };
}

const HOUR = /read as prices per hour/;
const MONTH = /read as prices per month/;

test.each<[string, Machine, number, RegExp]>([
  ['Instance type,Price\np5.48xlarge,98.32', ['p5.48xlarge', 192, 2048, 8], 98.32, HOUR],
  ['Instance type,Price\nm5.xlarge,0.192', SMALL, 0.192, /^$/],
  ['Instance type,Price\nm5.xlarge,140.16', SMALL, 0.192, MONTH],
  ['Instance type,Price,Notes\nm5.xlarge,140.16,general', SMALL, 0.192, MONTH],
  ['Instance Type,Price,Unit\nm6i.8xlarge,1.4,Hrs', LARGE, 1.4, /^$/],
  ['Instance Type,Price,Unit\nown,73,Month', METAL, 0.1, /^$/],
  ['Instance type,Price\nm6i.8xlarge,1.536', LARGE, 1.536, /per hour with a decimal point/],
  ['Instance type;Price\nm6i.8xlarge;1,536', LARGE, 1.536, /per hour with a decimal comma/],
  [
    'InstanceType,AcceleratorCount,vCPUs,MemoryGiB,Price\nh100,8,208,1800,30',
    ['h100', 208, 1800, 8],
    30,
    HOUR,
  ],
  [
    'armSkuName,retailPrice,unitOfMeasure,currencyCode\nStandard_D4s_v5,16.8054,1 Hour,INR',
    AZURE,
    16.8054,
    /^$/,
  ],
  ['retailPrice,armRegionName,location,armSkuName\n0.17,eastus,US East,Standard_D4s_v5', AZURE, 0.17, /^$/],
  ['Instance type,Price (JPY)\nm5.xlarge,37.2', SMALL, 37.2, HOUR],
  ['Instance type,Price (JPY)\nm5.xlarge,21900', SMALL, 30, MONTH],
  ['VM size;Price per hour (SEK)\nStandard_D4s_v5;2,015', AZURE, 2.015, /read with a decimal comma/],
  ['Node,Cost\nn1,2.10\nn2,2.10', METAL, 2.1, HOUR],
  ['Node,Cost\nn1,0.02\nn2,0.02', METAL, 0.02, /^$/],
  ['Node,Price per hour\nn1,0.0001\nn2,0', METAL, 0.0001, /^$/],
  ['Name,Price (€)\ncx22,3.79\ncx32,7.30\nPrimary IPv4,0.50', ['cx32', 4, 8], 0.01, MONTH],
  ['Machine type,Price per hour (IDR)\ne2-standard-4,3.050', ['e2-standard-4', 4, 16], 3050, /decimal comma/],
  ['Node,Price per month (EUR)\nn1,1.460\nn2,980', METAL, 2, /decimal comma/],
])('%j is read alike for a dump, its snapshot and a run', (text, machine, price, said) => {
  const prices = book(text);
  for (const cluster of [dumpOf(machine), { snapshot: snapshotOf(machine, prices.currency) }])
    expect(priced({ cluster, prices })).toEqual({ price, said: expect.stringMatching(said) });
  const observed = complete(
    toObservedCluster({ items: objectsOf(machine) }, [], JSON.parse(JSON.stringify(prices))),
  );
  expect(observed).toMatchObject({ snapshot: { nodes: [{ pricePerHour: `${price}` }, {}] } });
});

test.each<[string, string, Machine, RegExp]>([
  ['fits no reading', 'Instance type,Price\nm5.xlarge,3', SMALL, /an hour or a month/],
  ['states a discounted year', 'Instance type,Price\nm5.xlarge,1009', SMALL, /an hour or a month/],
  ['states a quarter', 'Instance type,Price\nm5.xlarge,420.48', SMALL, /an hour or a month/],
  ['states a week', 'Instance type,Price\nm5.xlarge,32.26', SMALL, /an hour or a month/],
  ['fits two readings', 'Instance type\tPrice\nm6i.8xlarge\t1.250', LARGE, /ambiguous/],
  ['has no currency', 'Instance type,Price,Currency\nm5.xlarge,140,XXX', SMALL, /an hour or a month/],
  ['has no exchange rate', 'Instance type,Price (EGP)\nm5.xlarge,9.5', SMALL, /an hour or a month/],
  ['has no sizes', 'Instance type,Price\nother,140', SMALL, /an hour or a month/],
  ['states a month as an hour', 'Instance type,Price per hour (JPY)\nm5.xlarge,21000', SMALL, /of a month/],
])('a table that %s is refused', (_, text, machine, said) => {
  expect(priced({ cluster: dumpOf(machine), prices: book(text) })).toEqual({
    said: expect.stringMatching(said),
  });
});

test.each([
  'Instance type,Usage hours,Cost\nm5.xlarge,2190,420.48',
  'Instance type,Count,Cost\nm5.xlarge,3,420.48',
  'Instance type,Qty,Price\nm5.xlarge,2,196.22',
  'Team,Instance type,Cost\nshop,m5.xlarge,250',
])('%j may hold totals, and is refused', (text) => {
  expect(() => book(text)).toThrow(/line 2, column 3 .* may be a total/);
});

test("a catalog's own sizes decide its period", () => {
  const catalog = book('Type,vCPUs,Memory (GiB),Price\nown,8,32,146\nbig,16,64,292');
  expect(priced({ cluster: dumpOf(['own', 8, 32]), catalog }).price).toBe(0.2);
});

test("a field beside a table replaces the table's in every reading", () => {
  const prices = { ...book('Instance type,Price\nm5.xlarge,140.16'), nodePrices: { n1: 0.3 } };
  expect(priced({ cluster: dumpOf(SMALL), prices }).price).toBe(0.3);
});

test('a monthly annotation and an undecided table are refused, except for the agent', () => {
  const annotations = { 'restow.dev/price-per-hour': '140.16' };
  expect(priced({ cluster: dumpOf(SMALL, annotations) })).toEqual({
    said: expect.stringMatching(/of a month/),
  });
  expect(priced({ cluster: { live: { items: objectsOf(SMALL, annotations) } } }).price).toBe(140.16);
  const prices = book('Instance type,Price\nm5.xlarge,3');
  expect(priced({ cluster: { live: { items: objectsOf(SMALL) } }, prices })).toEqual({
    price: 3,
    said: expect.stringMatching(/an hour or a month/),
  });
});

test.each([
  [2, 'USD', true],
  [1, 'AUD', true],
  [0.16, 'USD', false],
  [2, 'JPY', false],
  [2, 'XXX', false],
])('a traffic price of %d %s per GB is refused: %j', (pricePerGB, currency, isRefused) => {
  const trafficPrices = [{ from: 'n1', to: 'n2', pricePerGB }];
  const request = readPlanRequest({ snapshot: { ...snapshotOf(SMALL, currency), trafficPrices } });
  if ('errors' in request) throw new Error(request.errors[0].message);
  expect(mistakesIn(request)?.errors[0].pointer).toBe(
    isRefused ? '/snapshot/trafficPrices/0/pricePerGB' : undefined,
  );
  const prices = { currency, trafficPrices };
  expect(/in cents/.test(priced({ cluster: dumpOf(SMALL), prices }).said)).toBe(isRefused);
});

test('exchange rates have decimals', () => {
  expect(['AUD', 'CAD', 'GBP', 'JPY'].map((each) => fromDollars('0.02', each))).toEqual([
    '0.03',
    '0.028',
    '0.0152',
    '3',
  ]);
});

test('a size with an exponent has the unit of its column', () => {
  const { prices } = book('Type,vCPUs,Memory (GiB),Price per hour\nown,8,3.2E+01,0.2');
  expect(prices).toMatchObject([{ memory: '32Gi' }]);
});

test('cents per hour are refused, and not read as a cheap month', () => {
  const { price, said } = priced({
    cluster: dumpOf(SMALL),
    prices: book('Instance type,Price\nm5.xlarge,19.2'),
  });
  expect([price, said]).toEqual([undefined, expect.stringContaining('an hour or a month')]);
});
