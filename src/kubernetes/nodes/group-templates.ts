import type { Node } from 'kubernetes-types/core/v1';
import type { JsonRecord } from '../../input/record.ts';
import { GROUP_LABELS } from '../../model/snapshot/node-groups.ts';
import type { NodeSelectorRequirement, Taint } from '../../model/snapshot/node-scheduling.ts';
import { ErrorList } from '../../model/values/error-list.ts';
import { type Amounts, NO_AMOUNTS, ONE, plus } from '../input/amounts.ts';
import { LEAVING_TAINTS } from '../input/annotations.ts';
import { readDump } from '../input/dump.ts';
import { isLabelValue } from '../input/label-syntax.ts';
import { typeLabelPrefix } from '../machines/type-labels.ts';
import { type CloudRegion, cloudRegions } from '../objects/cloud-regions.ts';
import { type ClusterNode, readNode } from '../objects/node.ts';
import { NODE_POOL, type NodePool, readNodePool } from '../objects/node-pool.ts';
import { isStartupTaint } from '../objects/starting.ts';
import { NODE_POOLS_COMMAND, Warnings } from '../warnings.ts';

/** Labels of one machine or its place, which other nodes of the group need not have. */
const NOT_INHERITED = /hostname|zone|instance-(type|id)|reservation|^restow\.dev\//;
/** Domains whose labels come from the platform. Any other label of a lone node may have been added by hand. */
const PLATFORM_LABEL =
  /^[^/]*(amazonaws\.com|azure\.com|google\.com|gke\.io|kubernetes\.io|k8s\.io|karpenter\.[^/]+)\//;

/** The properties that all new nodes of a group share. */
export interface NodeTemplate {
  readonly name: string;
  readonly isKarpenter: boolean;
  readonly members: readonly ClusterNode[];
  readonly labels: ReadonlyMap<string, string>;
  /** Keys that all members have, but whose value on a new node nothing tells. */
  readonly unknownKeys: ReadonlySet<string>;
  /** Prefixes of the labels that describe the instance type on this group's nodes. */
  readonly typePrefixes: ReadonlySet<string>;
  readonly taints: readonly Taint[];
  readonly requirements: readonly NodeSelectorRequirement[];
  /**
   * The capacity that a NodePool's limits still allow. New nodes start before old ones go, so all members
   * count.
   */
  readonly headroom: Amounts;
}

/**
 * Label values that Kubernetes would refuse are dropped, because these labels end up in snapshots.
 * @param nodes already validated by `toSnapshot`
 */
export function readNodes(nodes: readonly Node[]): ClusterNode[] {
  const warnings = new Warnings();
  return readDump({ items: nodes }, new ErrorList(), warnings)
    .all('Node')
    .map((object) => readNode(object, warnings))
    .map((node) => ({
      ...node,
      labels: new Map([...node.labels].filter(([, value]) => isLabelValue(value))),
    }));
}

export function groupOfNode({ labels }: Pick<ClusterNode, 'labels'>): string {
  return GROUP_LABELS.map((key) => labels.get(key)).find(Boolean) ?? '';
}

/** Karpenter's NodePools if there are any, otherwise the groups of the given nodes. @throws ReadError */
export function nodeTemplates(
  groups: readonly JsonRecord[],
  workers: readonly ClusterNode[],
  warn: (text: string) => void,
): NodeTemplate[] {
  return poolTemplates(readNodePools(groups), workers, warn);
}

/** @throws ReadError */
export function readNodePools(groups: readonly JsonRecord[]): NodePool[] {
  return groups.filter(({ kind }) => kind === 'NodePool').map(readNodePool);
}

/** As `nodeTemplates`, for NodePools that have been read. */
export function poolTemplates(
  pools: readonly NodePool[],
  workers: readonly ClusterNode[],
  warn: (text: string) => void,
): NodeTemplate[] {
  const unread = new Set(workers.flatMap(({ labels }) => labels.get(NODE_POOL) ?? []));
  for (const { name, obstacle } of pools) {
    unread.delete(name);
    if (obstacle) warn(`NodePool ${name} offers no new nodes: ${obstacle}.`);
  }
  for (const name of unread)
    warn(
      `NodePool ${name} is not in the dump, so its requirements and limits are unknown and it may refuse the new nodes. Add it with: ${NODE_POOLS_COMMAND}`,
    );
  const others = workers.filter(
    ({ labels }) => pools.length === 0 || unread.has(labels.get(NODE_POOL) ?? ''),
  );
  const regions = new Map(
    cloudRegions(workers).flatMap(({ nodes }, r) => nodes.map((node) => [node, r] as const)),
  );
  const alike = Map.groupBy(others, (node) =>
    JSON.stringify([
      regions.get(node),
      groupOfNode(node),
      lastingTaints(node),
      node.os,
      archOf(node),
      purchaseOption(node),
    ]),
  );
  return [
    ...pools.filter(({ obstacle }) => !obstacle).map((pool) => ofNodePool(pool, workers)),
    ...Array.from(alike.values(), ofGroup),
  ];
}

/** The regions in which a group launches nodes. An empty NodePool launches where its cloud's other NodePools do. */
export function homeRegions(
  { members, typePrefixes: prefixes }: NodeTemplate,
  regions: readonly CloudRegion<ClusterNode>[],
): readonly CloudRegion<ClusterNode>[] {
  const own = new Set(members);
  if (own.size > 0) return regions.filter(({ nodes }) => nodes.some((node) => own.has(node)));
  const provider = /aws|azure|gcp/.exec([...prefixes].join())?.[0].replace('gcp', 'google');
  const ofProvider = regions.filter(({ cloud }) => provider && cloud === provider);
  const possible = ofProvider.length > 0 ? ofProvider : regions;
  const pooled = possible.filter(({ nodes }) => nodes.some(({ labels }) => labels.has(NODE_POOL)));
  return pooled.length > 0 ? pooled : possible;
}

export function archOf({ labels }: ClusterNode): string {
  return labels.get('kubernetes.io/arch') ?? 'amd64';
}

/** The purchase option of a further node like this one. A reservation is not assumed to have spare capacity. */
export function purchaseOption({ capacityType }: ClusterNode): 'spot' | 'on-demand' {
  return capacityType === 'spot' ? 'spot' : 'on-demand';
}

function lastingTaints({ taints }: ClusterNode): Taint[] {
  return taints.filter(
    ({ key }) =>
      !LEAVING_TAINTS.has(key) &&
      !isStartupTaint(key) &&
      !/^(node\.kubernetes\.io\/|DeletionCandidate)/.test(key),
  );
}

export function commonLabels(nodes: readonly ClusterNode[]): [string, string][] {
  return [...(nodes[0]?.labels ?? [])].filter(([key, value]) =>
    nodes.every(({ labels }) => labels.get(key) === value),
  );
}

function inheritedLabels(nodes: readonly ClusterNode[]): [string, string][] {
  return commonLabels(nodes).filter(([key]) => !NOT_INHERITED.test(key) && !typeLabelPrefix(key));
}

function unknownKeys(members: readonly ClusterNode[], known: ReadonlyMap<string, string>): Set<string> {
  return new Set(
    [...(members[0]?.labels.keys() ?? [])].filter(
      (key) =>
        !known.has(key) &&
        !/hostname|reservation|^restow\.dev\//.test(key) &&
        members.every(({ labels }) => labels.has(key)),
    ),
  );
}

function typePrefixes(members: readonly ClusterNode[], moreKeys: readonly string[] = []): Set<string> {
  const keys = new Set([...moreKeys, ...members.flatMap(({ labels }) => [...labels.keys()])]);
  return new Set([...keys].flatMap((key) => typeLabelPrefix(key) ?? []));
}

function ofGroup(members: readonly ClusterNode[]): NodeTemplate {
  const labels = new Map(inheritedLabels(members));
  return {
    name: groupOfNode(members[0]),
    isKarpenter: false,
    members,
    labels,
    unknownKeys: unknownKeys(members, labels),
    typePrefixes: typePrefixes(members),
    taints: lastingTaints(members[0]),
    requirements: [],
    headroom: NO_AMOUNTS,
  };
}

function ofNodePool(pool: NodePool, workers: readonly ClusterNode[]): NodeTemplate {
  const { name, provider, requirements, taints, limits } = pool;
  const members = workers.filter(({ labels }) => labels.get(NODE_POOL) === name);
  const required = requirements.map(({ key }) => key);
  const shared = inheritedLabels(members).filter(
    ([key]) => !required.includes(key) && (members.length > 1 || PLATFORM_LABEL.test(key)),
  );
  const autoMode =
    provider === 'eks.amazonaws.com' ? [['eks.amazonaws.com/compute-type', 'auto'] as const] : [];
  const labels = new Map([...autoMode, ...shared, ...pool.labels]);
  const used = members.reduce<Amounts>(
    (sum, { capacity }) => plus(sum, capacity),
    new Map([['nodes', BigInt(members.length) * ONE]]),
  );
  return {
    name,
    isKarpenter: true,
    members,
    labels,
    unknownKeys: unknownKeys(members, labels),
    typePrefixes: typePrefixes(members, [...required, `${provider}/instance-cpu`, `${provider}/sku-cpu`]),
    taints,
    requirements,
    headroom: new Map([...limits].map(([resource, limit]) => [resource, limit - (used.get(resource) ?? 0n)])),
  };
}
