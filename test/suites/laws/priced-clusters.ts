/** Dumps in three clouds, and the prices and catalogs that a person may give for them. */
import type { Random } from '../../generate/random.ts';
import { range } from '../../generate/zoned-regions.ts';
import { is, machine, nodePool, TYPE, ZONE } from '../../unit/kubernetes/machines.ts';
import { list, node } from '../../unit/kubernetes/objects.ts';
import { API_SERVICE, app, daemon } from './fact-clusters.ts';

type Json = Record<string, unknown>;

const CLOUDS = [
  { types: ['m5.xlarge', 'c5.2xlarge', 'r5.large'], other: 'm6a.large', zone: 'sa-east-1a', id: 'aws:///' },
  {
    types: ['n1-standard-4', 'n2-standard-4', 'e2-standard-4'],
    other: 'n2d-standard-2',
    zone: 'us-central1-a',
    id: 'gce://',
  },
  {
    types: ['Standard_D4s_v3', 'Standard_E4s_v3'],
    other: 'Standard_D2as_v5',
    zone: 'westeurope-1',
    id: 'azure://',
  },
  { types: ['ccx23', 'ccx33'], other: 'cpx31', zone: 'fsn1-dc14', id: 'hcloud://' },
];
export const ANNOTATION = 'restow.dev/price-per-hour';

export interface PricedCluster {
  readonly objects: Json;
  readonly names: readonly string[];
  readonly types: readonly string[];
  /** Types that do not run. */
  readonly others: readonly string[];
}

export function drawPricedCluster(draw: Random): PricedCluster {
  const clouds = [draw.pick(CLOUDS), ...(draw.chance(0.3) ? [draw.pick(CLOUDS)] : [])];
  const hasPool = clouds[0] === CLOUDS[0] && draw.chance(0.6);
  const types = new Set<string>();
  const names = range(draw.int(4, 7)).map((i) => `n${i}`);
  const nodes = names.map((name, i) => {
    const cloud = clouds[i % clouds.length];
    if (i > 1 && draw.chance(0.1)) return node(name);
    const type = draw.pick(cloud.types);
    types.add(type);
    const labels = {
      [TYPE]: type,
      [ZONE]: cloud.zone,
      'kubernetes.io/hostname': name,
      ...(i > 1 && draw.chance(0.25) && { 'karpenter.sh/capacity-type': draw.pick(['spot', 'reserved']) }),
      ...(i > 1 && draw.chance(0.25) && { [ANNOTATION]: `0.${draw.int(11, 49)}` }),
      ...(hasPool && cloud === CLOUDS[0] && { 'karpenter.sh/nodepool': 'main' }),
    };
    return machine(name, type, labels, {}, { providerID: cloud.id + name });
  });
  const families = is('karpenter.k8s.aws/instance-category', 'In', 'm', 'c');
  const objects = list(
    nodes,
    app('web', names),
    app('api', names.slice(1)),
    hasPool ? [nodePool([families], { limits: { cpu: '60' } })] : [],
    draw.chance(0.5) ? daemon('backup', 'n1') : [],
    API_SERVICE,
  );
  return { objects, names, types: [...types], others: clouds.map(({ other }) => other) };
}

/** The fields `prices` and `catalog` of a request. The type of the first nodes always gets a price. */
export function drawPrices(draw: Random, { names, types, others }: PricedCluster): Json {
  const amount = (): string => `0.${draw.int(101, 499)}`;
  const rowOf = (instanceType: string): Json => ({ instanceType, pricePerHour: amount() });
  const currency = draw.chance(0.2) && { currency: 'EUR' };
  const terms = (): Json => ({ ...currency, ...(draw.chance(0.4) && { sustainedUse: draw.chance(0.7) }) });
  const rows = types.filter((_, i) => i === 0 || draw.chance(0.6)).map(rowOf);
  const prices = {
    ...terms(),
    prices: rows,
    ...(draw.chance(0.3) && { nodePrices: { [draw.pick(names)]: amount() } }),
    ...(draw.chance(0.2) && { trafficPrices: [] }),
  };
  const listed = others.map((type) => ({
    ...rowOf(type),
    ...(type === 'cpx31' && { cpu: 4, memory: '8Gi', arch: 'amd64' }),
  }));
  const catalog = { ...terms(), prices: [...rows, ...listed] };
  return draw.pick([
    { prices },
    { prices, catalog: true },
    { prices, catalog },
    { catalog },
    { prices, spot: true },
  ]);
}
