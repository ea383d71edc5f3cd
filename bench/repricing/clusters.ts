/** Draws clusters, with the prices that their users give to Restow and the prices that they pay. */
import type { PriceRow } from '../../src/kubernetes/settings.ts';
import type { Settings } from '../../src/planning/prepare.ts';
import { type Random, random } from '../../test/generate/random.ts';
import { is, nodePool, POOL, requesting, TYPE, ZONE } from '../../test/unit/kubernetes/machines.ts';
import { deployment, list, node } from '../../test/unit/kubernetes/objects.ts';
import { type Machine, REGIONS, type Table } from './tables.ts';

type Cloud = keyof typeof REGIONS;
type Json = Record<string, unknown>;

interface Situation {
  readonly title: string;
  /** `rare` is an on-demand family that is not built in. */
  readonly groups: readonly ('on-demand' | 'spot' | 'rare')[];
  readonly given: 'nothing' | 'running' | 'first' | 'opencost' | 'catalog';
  /** The share of the list price that the first group's family costs. */
  readonly familyRate?: number;
}

export const SITUATIONS: readonly Situation[] = [
  { title: 'On-demand, no prices', groups: ['on-demand'], given: 'nothing' },
  { title: 'On-demand, running types priced', groups: ['on-demand'], given: 'running' },
  { title: 'One of two types priced', groups: ['on-demand', 'on-demand'], given: 'first' },
  { title: '25% off one family, priced', groups: ['on-demand'], given: 'running', familyRate: 0.75 },
  { title: 'Unknown family, no prices', groups: ['rare'], given: 'nothing' },
  { title: 'Unknown family, priced', groups: ['rare'], given: 'running' },
  { title: 'Spot, no prices', groups: ['spot'], given: 'nothing' },
  { title: 'Spot, running types priced', groups: ['spot'], given: 'running' },
  { title: 'Half spot, OpenCost without spot data', groups: ['on-demand', 'spot'], given: 'opencost' },
  { title: 'Spot, priced catalog', groups: ['spot'], given: 'catalog' },
];

const CLOUDS = ['aws', 'google', 'azure'] as const;
const COMMON: Record<Cloud, RegExp> = {
  aws: /^[cmr][5-7][aig]?\./,
  google: /^(e2|n1|n2d?|n4|t2d|c2d|c3d?|c4)-(standard|highmem)-\d+$/,
  azure: /^Standard_[DE]\d+[ap]?d?s_v[4-7]$/,
};
const RARE: Record<Cloud, RegExp> = {
  aws: /^(c4|i3|i4i|i7i)\./,
  google: /^c[34]d?-(standard|highmem)-\d+-lssd$/,
  azure: /^Standard_(F\d+s|A\d+m?_v2|L\d+a?s_v3|DC\d+as_v5)$/,
};
const ARM = /^\w\dg\.|_[DE]\d+p/;
const GROUP_LABEL = {
  aws: 'eks.amazonaws.com/nodegroup',
  google: 'cloud.google.com/gke-nodepool',
  azure: 'kubernetes.azure.com/agentpool',
};
const SPOT_LABEL = {
  aws: { 'eks.amazonaws.com/capacityType': 'SPOT' },
  google: { 'cloud.google.com/gke-spot': 'true' },
  azure: { 'kubernetes.azure.com/scalesetpriority': 'spot' },
};
const ZONES = { aws: ['a', 'b', 'c'], google: ['-a', '-b', '-c'], azure: ['-1', '-2', '-3'] };
const CAPACITY_TYPE = 'karpenter.sh/capacity-type';

interface Group extends Machine {
  readonly name: string;
  readonly type: string;
  readonly capacityType: string;
  readonly hosts: readonly string[];
}

interface Platform {
  readonly cloud: Cloud;
  readonly region: string;
  readonly zones: number;
  readonly isKarpenter: boolean;
}

type TruePrice = (type: string, capacityType: string) => number;

export interface Cluster extends Platform {
  readonly situation: string;
  readonly objects: Json;
  readonly settings: Settings;
  readonly truePrice: TruePrice;
}

/** Any 90 consecutive seeds give each situation three times on each cloud, once with three zones. */
export function drawCluster(seed: number, tables: ReadonlyMap<string, Table>): Cluster {
  const draw = random(seed);
  const situation = SITUATIONS[seed % SITUATIONS.length];
  const turn = Math.floor(seed / SITUATIONS.length);
  const cloud = CLOUDS[turn % 3];
  const platform: Platform = {
    cloud,
    region: draw.pick<string>(REGIONS[cloud]),
    zones: turn % 9 < 3 ? 3 : 1,
    isKarpenter: cloud === 'aws' && draw.chance(0.5),
  };
  const table = tables.get(platform.region) as Table;
  const usable = draw.shuffled(
    [...table].filter(([, { cpu, onDemand, spot }]) => [4, 8, 16].includes(cpu) && onDemand > 0 && spot > 0),
  );
  const length = Math.round(draw.int(6, 15) / situation.groups.length);
  const groups = situation.groups.map((kind, g): Group => {
    const [type, machine] = usable.filter(([name]) => (kind === 'rare' ? RARE : COMMON)[cloud].test(name))[g];
    const hosts = Array.from({ length }, (_, i) => `g${g}n${i}`);
    return { ...machine, name: `g${g}`, type, capacityType: kind === 'spot' ? kind : 'on-demand', hosts };
  });
  const truePrice: TruePrice = (type, capacityType) => {
    const rate = familyOf(type) === familyOf(groups[0].type) ? (situation.familyRate ?? 1) : 1;
    return rate * Number(table.get(type)?.[capacityType === 'spot' ? 'spot' : 'onDemand']);
  };
  const objects = list(
    groups.flatMap((group) => [...nodesOf(group, platform), ...workloadsOf(group, draw)]),
    platform.isKarpenter ? nodePool([is(CAPACITY_TYPE, 'In', 'on-demand', 'spot')]) : [],
  );
  const offered = [...table.keys()].filter((name) => COMMON[cloud].test(name));
  const settings = { estimatePrices: true, ...givenPrices(situation, groups, offered, truePrice) };
  return { ...platform, situation: situation.title, objects, settings, truePrice };
}

function familyOf(type: string): string {
  return type.includes('_') ? type.replace(/\d+/, '') : type.split(/[.-]/)[0];
}

function nodesOf(
  { name, type, cpu, memoryGi, capacityType, hosts }: Group,
  { cloud, region, zones, isKarpenter }: Platform,
): Json[] {
  const memoryMi = Math.round(memoryGi * 985);
  const capacity = { cpu: `${cpu}`, memory: `${memoryMi}Mi`, pods: '58' };
  const allocatable = { ...capacity, cpu: `${cpu * 1000 - 90}m`, memory: `${memoryMi - 1000}Mi` };
  const labels = {
    [TYPE]: type,
    'topology.kubernetes.io/region': region,
    'kubernetes.io/os': 'linux',
    'kubernetes.io/arch': ARM.test(type) ? 'arm64' : 'amd64',
    ...(isKarpenter
      ? { [POOL]: 'main', [CAPACITY_TYPE]: capacityType }
      : { [GROUP_LABEL[cloud]]: name, ...(capacityType === 'spot' && SPOT_LABEL[cloud]) }),
  };
  const status = { capacity, conditions: [{ type: 'Ready', status: 'True' }] };
  return hosts.map((host, i) =>
    node(host, allocatable, { labels: { ...labels, [ZONE]: region + ZONES[cloud][i % zones] }, status }),
  );
}

/** Two Deployments of unequal pods, each with two replicas on every node. */
function workloadsOf({ name, cpu, memoryGi, hosts }: Group, draw: Random): Json[] {
  const [cpuShare, memoryShare] = [draw.uniform(0.55, 0.9), draw.uniform(0.3, 0.8)];
  return [0.2, 0.3].flatMap((part, w) =>
    deployment(
      `${name}w${w}`,
      [...hosts, ...hosts],
      requesting({
        cpu: `${Math.round(cpu * 1000 * cpuShare * part)}m`,
        memory: `${Math.round(memoryGi * 1024 * memoryShare * part)}Mi`,
      }),
    ),
  );
}

function givenPrices(
  { given }: Situation,
  groups: readonly Group[],
  offered: readonly string[],
  truePrice: TruePrice,
): Settings {
  const rows = (instanceType: string, capacityType: string): PriceRow[] => {
    const price = truePrice(instanceType, capacityType);
    return price > 0 ? [{ instanceType, capacityType, pricePerHour: price.toFixed(6) }] : [];
  };
  const prices = groups.flatMap(({ type, capacityType }) => rows(type, capacityType));
  switch (given) {
    case 'nothing':
      return {};
    case 'running':
      return { prices };
    case 'first':
      return { prices: prices.slice(0, 1) };
    case 'catalog':
      return {
        prices,
        catalog: { prices: offered.flatMap((type) => [...rows(type, 'on-demand'), ...rows(type, 'spot')]) },
      };
    case 'opencost':
      return {
        nodeTotalHourlyCost: groups.flatMap(({ hosts, onDemand }) =>
          hosts.map((host) => ({ metric: { node: host }, value: [0, onDemand.toFixed(6)] as const })),
        ),
      };
  }
}
