import type { Node, NodeSelectorTerm as Term } from 'kubernetes-types/core/v1';
import { ReadError } from '../../input/read-error.ts';
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { ErrorList } from '../../model/input/error-list.ts';
import {
  type NodeSelectorRequirement,
  TAINT_EFFECTS,
  type Taint,
} from '../../model/scheduling/node-scheduling.ts';
import { type Amounts, NO_AMOUNTS, ONE, plus, readAmounts } from '../input/amounts.ts';
import { readDump } from '../input/dump.ts';
import { type ClusterNode, readNode } from '../nodes/node.ts';
import { LEAVING_TAINTS } from '../pins/annotations.ts';
import { readRequirement } from '../scheduling/node-demands.ts';
import { Claimed } from '../volumes/claimed.ts';
import { Warnings } from '../warnings.ts';

export const NODE_POOL = 'karpenter.sh/nodepool';

/** Labels that name a node's group. */
export const GROUP_LABELS = [
  NODE_POOL,
  'eks.amazonaws.com/nodegroup',
  'alpha.eksctl.io/nodegroup-name',
  'cloud.google.com/gke-nodepool',
  'kubernetes.azure.com/agentpool',
  'agentpool',
  'kops.k8s.io/instancegroup',
  'doks.digitalocean.com/node-pool',
  'hcloud/node-group',
];

/** Labels of one machine, zone or instance type, which other nodes of the group need not have. */
const NOT_INHERITED =
  /hostname|zone|instance-(?!group)|machine-family|[/.]sku-|accelerator|^nvidia\.com\/|^feature\.node\.|^restow\.dev\//;

/** What new nodes of a group have in common. */
export interface NodeTemplate {
  readonly name: string;
  readonly isKarpenter: boolean;
  readonly members: readonly ClusterNode[];
  readonly labels: ReadonlyMap<string, string>;
  readonly taints: readonly Taint[];
  readonly requirements: readonly NodeSelectorRequirement[];
  /** What a NodePool's limits leave. New nodes start before old ones go, so all members count. */
  readonly headroom: Amounts;
}

/** @param nodes already validated by `toSnapshot` */
export function readNodes(nodes: readonly Node[]): ClusterNode[] {
  const warnings = new Warnings();
  return readDump({ items: nodes }, new ErrorList(), warnings)
    .all('Node')
    .map((object) => readNode(object, warnings));
}

export function claimed<T>(value: unknown, title: string, errors = new ErrorList()): Claimed<T> {
  return new Claimed<T>(value, { title, errors, faulty: new Set() }, [], 'spec');
}

/** Karpenter's NodePools if there are any, otherwise the groups of the given nodes. */
export function nodeTemplates(
  groups: readonly JsonRecord[],
  workers: readonly ClusterNode[],
): NodeTemplate[] {
  const pools = groups.filter(({ kind }) => kind === 'NodePool');
  if (pools.length > 0) return pools.filter(canGrow).map((pool) => ofNodePool(pool, workers));
  const nameOf = ({ labels }: ClusterNode): string =>
    GROUP_LABELS.map((key) => labels.get(key)).find(Boolean) ?? '';
  const alike = Map.groupBy(workers, (node) =>
    JSON.stringify([nameOf(node), lastingTaints(node), node.os, archOf(node), node.capacityType]),
  );
  return [...alike.values()].map((members) => ({
    name: nameOf(members[0]),
    isKarpenter: false,
    members,
    labels: inheritedLabels(members),
    taints: lastingTaints(members[0]),
    requirements: [],
    headroom: NO_AMOUNTS,
  }));
}

export function archOf({ labels }: ClusterNode): string {
  return labels.get('kubernetes.io/arch') ?? 'amd64';
}

function canGrow(pool: JsonRecord): boolean {
  return recordAt(pool, 'spec')['replicas'] === undefined && !recordAt(pool, 'metadata')['deletionTimestamp'];
}

function lastingTaints({ taints }: ClusterNode): Taint[] {
  return taints.filter(
    ({ key }) => !LEAVING_TAINTS.has(key) && !/^(node\.kubernetes\.io\/|DeletionCandidate)/.test(key),
  );
}

export function commonLabels(nodes: readonly ClusterNode[]): [string, string][] {
  return [...(nodes[0]?.labels ?? [])].filter(([key, value]) =>
    nodes.every(({ labels }) => labels.get(key) === value),
  );
}

function inheritedLabels(nodes: readonly ClusterNode[]): Map<string, string> {
  return new Map(commonLabels(nodes).filter(([key]) => !NOT_INHERITED.test(key)));
}

interface NodePoolSpec {
  limits?: Record<string, string | number>;
  template: {
    metadata?: { labels?: Record<string, string> };
    spec: { requirements?: Term['matchExpressions']; taints?: Taint[] };
  };
}

function ofNodePool(pool: JsonRecord, workers: readonly ClusterNode[]): NodeTemplate {
  const name = String(recordAt(pool, 'metadata')['name']);
  const title = `NodePool ${name}`;
  const errors = new ErrorList();
  const spec = claimed<NodePoolSpec>(pool['spec'], title, errors);
  const members = workers.filter(({ labels }) => labels.get(NODE_POOL) === name);
  const requirements = recordsIn(recordAt(pool, 'spec', 'template', 'spec')['requirements']).flatMap((each) =>
    readRequirement(claimed(exclusive(each), title, errors)),
  );
  const taints = spec
    .at('template')
    .at('spec')
    .at('taints')
    .list()
    .map((taint): Taint => {
      const value = taint.at('value').text();
      const effect = TAINT_EFFECTS.find((known) => known === taint.at('effect').text()) ?? 'NoSchedule';
      return { key: taint.needed('key').text() ?? '', ...(value && { value }), effect };
    });
  // Karpenter turns requirements on custom keys into labels.
  const custom = requirements.flatMap(({ key, operator, values = [] }) =>
    operator === 'In' && !/kubernetes\.io\/|karpenter\.|topology\.|eks\.amazonaws/.test(key)
      ? [[key, values[0]] as const]
      : [],
  );
  const labels = new Map([
    ...custom,
    ...spec.at('template').at('metadata').at('labels').texts(),
    [NODE_POOL, name],
  ]);
  const used = members.reduce<Amounts>(
    (sum, { capacity }) => plus(sum, capacity),
    new Map([['nodes', BigInt(members.length) * ONE]]),
  );
  const headroom = new Map(
    [...readAmounts(spec.at('limits'))].map(([resource, limit]) => [
      resource,
      limit - (used.get(resource) ?? 0n),
    ]),
  );
  if (errors.total > 0) throw new ReadError(errors.found[0].message);
  return { name, isKarpenter: true, members, labels, taints, requirements, headroom };
}

/** Karpenter adds Gte and Lte to Kubernetes' operators. */
function exclusive(requirement: JsonRecord): JsonRecord {
  const { operator, values } = requirement;
  if (operator !== 'Gte' && operator !== 'Lte') return requirement;
  return {
    ...requirement,
    operator: operator.slice(0, 2),
    values: [String(Number(values) + (operator === 'Gte' ? -1 : 1))],
  };
}
