import type { Node, Pod } from 'kubernetes-types/core/v1';
import type { JsonRecord } from '../../input/record.ts';
import { LIMITS } from '../../model/limits.ts';
import { formatUnits } from '../../model/quantity.ts';
import { byName } from '../../model/replicas/placement.ts';
import { meets } from '../../model/scheduling/node-selection.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { type Amounts, larger, NO_AMOUNTS, ONE, plus, readAmounts } from '../input/amounts.ts';
import { type ClusterNode, locationOf } from '../nodes/node.ts';
import { LABELS } from '../pins/annotations.ts';
import { runningRequests } from '../pods/container-requests.ts';
import { isDaemonPod } from '../pods/daemons.ts';
import { folded, matchingRows, type PriceRow } from '../prices.ts';
import { allocatableOf, type InstanceType, instanceTypeOf, smaller } from './instance-types.ts';
import { fittingCount, type Offer } from './limits.ts';
import {
  archOf,
  claimed,
  commonLabels,
  GROUP_LABELS,
  NODE_POOL,
  type NodeTemplate,
  nodeTemplates,
  readNodes,
} from './templates.ts';

export interface Catalog {
  /** Cheapest per vCPU first. */
  readonly offers: readonly Offer[];
}

export interface CatalogSource {
  readonly snapshot: Snapshot;
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly groups: readonly JsonRecord[];
}

const CAPACITY_TYPE = 'karpenter.sh/capacity-type';
const OFFER_LABELS = [NODE_POOL, CAPACITY_TYPE, LABELS.instanceType[0], LABELS.zone[0]];

/** A place where a group can start nodes. */
interface Site extends Pick<ClusterNode, 'region' | 'zone' | 'os' | 'capacityType'> {
  readonly arch: string;
  readonly location: string | undefined;
  readonly labels: readonly (readonly [string, string])[];
}

/** The new nodes that a plan may open: each priced instance type in each zone of each node group. @throws ReadError */
export function buildCatalog(
  rows: readonly PriceRow[],
  source: CatalogSource,
  warn: (text: string) => void,
): Catalog {
  const { snapshot } = source;
  const special = new Set(
    snapshot.nodes
      .filter(({ removableReason: why }) => why === 'control-plane' || why === 'virtual')
      .map(({ name }) => name),
  );
  const workers = readNodes(source.nodes).filter(({ name }) => !special.has(name));
  const types = [...Map.groupBy(rows, ({ instanceType }) => folded(instanceType)).values()].map((own) => ({
    own,
    type: instanceTypeOf(own, workers),
  }));
  const unsized = types.filter(({ type }) => !type).map(({ own }) => own[0].instanceType);
  if (unsized.length > 0)
    warn(
      `The catalog gives no cpu and memory for ${unsized.length} of its types, such as ${unsized[0]}. They are not offered.`,
    );
  const daemons = daemonRequests(source.pods);
  const total = workers.reduce((sum, { capacity }) => plus(sum, capacity), NO_AMOUNTS);
  const isNeeded = labelFilter(snapshot);
  const offers = (workers.length > 0 ? nodeTemplates(source.groups, workers) : []).flatMap((template) => {
    const peers = template.members.length > 0 ? template.members : workers;
    const overhead = peers.reduce(
      (most, { name }) => larger(most, daemons.get(name) ?? NO_AMOUNTS),
      NO_AMOUNTS,
    );
    const attachLimits = volumeLimits(snapshot, peers);
    const sites = sitesOf(template, workers);
    const own = types.flatMap(({ own: prices, type }) => {
      if (!type) return [];
      const allocatable = usable(plus(allocatableOf(type, peers), attachLimits), overhead, snapshot);
      const count = fittingCount(enoughFor(total, type.capacity), type.capacity, template.headroom);
      return sites.flatMap((site): Offer[] => {
        const [row] = matchingRows(prices, site).toSorted(
          (a, b) => Number(b.pricePerHour) - Number(a.pricePerHour),
        );
        const labels = labelsOf(template, type, site);
        if (
          !row ||
          count === 0 ||
          site.arch !== type.arch ||
          !template.requirements.every((each) => meets(each, labels.get(each.key)))
        )
          return [];
        const pool = {
          ...placed(template, type, site),
          count,
          pricePerHour: row.pricePerHour,
          allocatable,
          labels: Object.fromEntries([...labels].filter(([key]) => isNeeded(key))),
        };
        return [{ pool, template, capacity: type.capacity }];
      });
    });
    if (own.length === 0)
      warn(
        `No catalog type fits the node group ${template.name || `of ${peers[0].name}`}: check its region, architecture, requirements and limits.`,
      );
    return own;
  });
  const perCpu = ({ pool, capacity }: Offer): number =>
    Number(pool.pricePerHour) / Number(capacity.get('cpu'));
  offers.sort((a, b) => perCpu(a) - perCpu(b) || byName(a.pool.name, b.pool.name));
  if (offers.length > LIMITS.pools)
    warn(`Of ${offers.length} offers, only the ${LIMITS.pools} cheapest per vCPU are used.`);
  return { offers: withUniqueNames(fairShare(offers), snapshot) };
}

/** Takes turns among groups and capacity types, so that spot offers do not crowd out all others. */
function fairShare(sorted: readonly Offer[]): Offer[] {
  const classes = Map.groupBy(sorted, ({ template, pool }) => `${template.name} ${pool.capacityType}`);
  const ranked = [...classes.values()].flatMap((offers) => [...offers.entries()]).sort(([a], [b]) => a - b);
  const chosen = new Set(ranked.slice(0, LIMITS.pools).map(([, offer]) => offer));
  return sorted.filter((offer) => chosen.has(offer));
}

function withUniqueNames(offers: readonly Offer[], { nodes }: Snapshot): Offer[] {
  const taken = new Set(nodes.map(({ name }) => name.replace(/-new-\d+$/, '')));
  return offers.map((offer) => {
    let { name } = offer.pool;
    for (let n = 2; taken.has(name); n++) name = `${offer.pool.name}-${n}`;
    taken.add(name);
    return { ...offer, pool: { ...offer.pool, name } };
  });
}

/** Like existing nodes, new ones carry only the labels that something selects by. */
function labelFilter({ workloads }: Snapshot): (key: string) => boolean {
  const mentioned = new Set(JSON.stringify(workloads).split('"'));
  return (key) => OFFER_LABELS.includes(key) || GROUP_LABELS.includes(key) || mentioned.has(key);
}

/** Only platforms and zones that the cluster already has: images may not run elsewhere, and a new zone changes spread. */
function sitesOf(
  { isKarpenter, members, requirements }: NodeTemplate,
  workers: readonly ClusterNode[],
): Site[] {
  const nodes = isKarpenter ? workers : members;
  const allowsSpot = requirements.some(({ key }) => key === CAPACITY_TYPE);
  const capacityTypes = isKarpenter
    ? ['on-demand', ...(allowsSpot ? ['spot'] : [])]
    : [members[0].capacityType];
  const systems = new Set((members.length > 0 ? members : workers).map(({ os }) => os));
  const platforms = new Map(
    nodes
      .filter(({ os }) => systems.has(os))
      .map((node) => [`${node.os} ${archOf(node)}`, { os: node.os, arch: archOf(node) }]),
  );
  return [...Map.groupBy(nodes, locationOf)].flatMap(([location, here]) => {
    const [{ region, zone }] = here;
    const labels = commonLabels(here).filter(([key]) => /zone|region/.test(key));
    return [...platforms.values()].flatMap((platform) =>
      capacityTypes.map((capacityType) => ({ ...platform, capacityType, region, zone, location, labels })),
    );
  });
}

function labelsOf(template: NodeTemplate, type: InstanceType, site: Site): Map<string, string> {
  return new Map([
    ...template.labels,
    ...site.labels,
    ...type.labels,
    ...LABELS.instanceType.map((key) => [key, type.name] as const),
    ['kubernetes.io/arch', type.arch],
    ['kubernetes.io/os', site.os],
    ...(template.isKarpenter ? [[CAPACITY_TYPE, site.capacityType] as const] : []),
  ]);
}

function placed(
  { name, taints }: NodeTemplate,
  type: InstanceType,
  { zone, location, capacityType }: Site,
): Pick<Offer['pool'], 'name' | 'location' | 'capacityType' | 'taints'> {
  const isSpot = capacityType === 'spot';
  return {
    name: [name, type.name, zone, isSpot && 'spot']
      .filter(Boolean)
      .join('-')
      .toLowerCase()
      .replaceAll(/[^a-z\d]+/g, '-')
      .slice(0, 200),
    ...(location !== undefined && { location }),
    ...(isSpot && { capacityType }),
    ...(taints.length > 0 && { taints: [...taints] }),
  };
}

/** Nodes of one type that could replace the whole cluster. */
function enoughFor(total: Amounts, capacity: Amounts): number {
  const ratios = ['cpu', 'memory'].map((resource) =>
    Number((total.get(resource) ?? 0n) / (capacity.get(resource) || ONE)),
  );
  return Math.min(LIMITS.nodes, Math.max(...ratios) + 1);
}

function daemonRequests(pods: readonly Pod[]): Map<string, Amounts> {
  const sums = new Map<string, Amounts>();
  for (const pod of pods) {
    if (!isDaemonPod(pod) || ['Succeeded', 'Failed'].includes(pod.status?.phase ?? '')) continue;
    const node = pod.spec?.nodeName ?? '';
    sums.set(
      node,
      plus(sums.get(node) ?? NO_AMOUNTS, new Map([...runningRequests(claimed(pod, 'Pod')), ['pods', ONE]])),
    );
  }
  return sums;
}

/** The lowest CSI attach limits among the peers. */
function volumeLimits({ nodes }: Snapshot, peers: readonly ClusterNode[]): Amounts {
  const names = new Set(peers.map(({ name }) => name));
  const all = nodes
    .filter(({ name }) => names.has(name))
    .map(({ name, allocatable }) => readAmounts(claimed(allocatable, name)));
  const resources = [...all[0].keys()].filter((resource) => resource.startsWith('attachable-volumes-csi-'));
  return new Map(
    resources.map((resource) => [resource, all.map((each) => each.get(resource) ?? 0n).reduce(smaller)]),
  );
}

function usable(allocatable: Amounts, overhead: Amounts, { nodes }: Snapshot): Record<string, string> {
  const resources = [...allocatable.keys()].filter((resource) =>
    nodes.some((node) => resource in node.allocatable),
  );
  return Object.fromEntries(
    resources.map((resource) => {
      const left = (allocatable.get(resource) ?? 0n) - (overhead.get(resource) ?? 0n);
      return [
        resource,
        formatUnits(resource, left > 0n ? left / (resource === 'cpu' ? ONE / 1000n : ONE) : 0n),
      ];
    }),
  );
}
