import { buildCatalog } from '../../../src/kubernetes/groups/catalog.ts';
import type { CatalogRequest } from '../../../src/kubernetes/groups/group-offers.ts';
import { hardwareOfDump } from '../../../src/kubernetes/groups/hardware.ts';
import { builtInType } from '../../../src/kubernetes/machines/built-in.ts';
import { ObjectIndex } from '../../../src/planning/object-index.ts';
import type { Settings } from '../../../src/planning/prepare.ts';
import { offerPricing } from '../../../src/prices/offer-prices.ts';
import { parsePrices } from '../../../src/prices/parse.ts';
import { claimed, converted, list, node } from './objects.ts';

type Json = Record<string, unknown>;

export const TYPE = 'node.kubernetes.io/instance-type';
export const ZONE = 'topology.kubernetes.io/zone';
export const POOL = 'karpenter.sh/nodepool';
export const AWS = 'karpenter.k8s.aws/instance-';

/** A node of a real instance type, with roughly what a managed cluster reserves. */
export function machine(
  name: string,
  type: string,
  labels: Json = {},
  more: Json = {},
  spec: Json = {},
): Json {
  const { cpu = 4, memoryGi = 16, maxPods = 110 } = builtInType(type) ?? {};
  const capacity = { cpu, memory: `${Math.round(memoryGi * 980)}Mi`, pods: maxPods, ...more };
  return node(
    name,
    { ...capacity, cpu: `${cpu * 1000 - 70}m`, memory: `${Math.round(memoryGi * 980) - 600}Mi` },
    {
      labels: {
        [TYPE]: type,
        [ZONE]: 'zone-a',
        'kubernetes.io/arch': 'amd64',
        'kubernetes.io/os': 'linux',
        ...labels,
      },
      spec,
      status: { capacity, conditions: [{ type: 'Ready', status: 'True' }] },
    },
  );
}

export const is = (key: string, operator: string, ...values: string[]) => ({ key, operator, values });

export function nodePool(requirements: Json[] = [], spec: Json = {}, more: Json = {}): Json {
  const nodeClassRef = { group: 'karpenter.k8s.aws', kind: 'EC2NodeClass', name: 'main' };
  return {
    apiVersion: 'karpenter.sh/v1',
    kind: 'NodePool',
    metadata: { name: 'main' },
    spec: { template: { spec: { nodeClassRef, requirements } }, ...spec },
    ...more,
  };
}

export const requesting = (requests: Json, spec: Json = {}) => ({
  spec: { containers: [{ name: 'main', resources: { requests } }], ...spec },
});

export const requiring = (...matchExpressions: Json[]) => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
    },
  },
});

/** The claim `data`, its volume, and the driver's limit on each node. */
export function disk(driver: string, storageClassName: string, limits: Record<string, number>): Json[] {
  const [claim, volume] = claimed('data', 'zone-a');
  return [
    claim,
    { ...volume, spec: { storageClassName, csi: { driver } } },
    ...Object.entries(limits).map(([name, count]) => ({
      apiVersion: 'storage.k8s.io/v1',
      kind: 'CSINode',
      metadata: { name },
      spec: { drivers: [{ name: driver, allocatable: { count } }] },
    })),
  ];
}
export const WITH_DISK = {
  spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
};

/** @param csv the catalog; default: the built-in types */
export function offered(
  items: (Json | Json[])[],
  csv?: string,
  request: CatalogRequest = {},
  given: Settings = {},
) {
  const objects = list(...items);
  const { snapshot } = converted(objects, { estimatePrices: true, ...given });
  const index = new ObjectIndex(objects);
  const notes: string[] = [];
  const { prices } = csv === undefined ? { prices: undefined } : parsePrices(csv, () => {});
  const { rows, pricesIn } = offerPricing(snapshot, given, { prices });
  const source = { snapshot, hardware: hardwareOfDump(index), pricesIn };
  const pools = buildCatalog(rows, source, (text) => notes.push(text), request).offers.map(
    ({ pool }) => pool,
  );
  const byType = Object.fromEntries(pools.map((pool) => [pool.labels?.[TYPE] ?? '', pool]));
  return { snapshot, pools, byType, types: Object.keys(byType).sort(), notes: notes.join('\n') };
}
