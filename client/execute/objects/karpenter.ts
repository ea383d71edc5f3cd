/** Builds the Karpenter NodeClaims for the new nodes of a plan. */
import { createHash } from 'node:crypto';
import type { ObjectMeta } from 'kubernetes-types/meta/v1';
import { builtInType } from '../../../src/kubernetes/machines/built-in.ts';
import { customLabelValues, NODE_POOL, readNodePool } from '../../../src/kubernetes/objects/node-pool.ts';
import { parseQuantity } from '../../../src/model/quantity.ts';
import { meets } from '../../../src/model/scheduling/node-selection.ts';
import { ZONE } from '../../../src/model/scheduling/pod-selection.ts';
import type { Node as PlannedNode } from '../../../src/model/snapshot.ts';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Failure } from '../../terminal/failure.ts';
import { shieldAnnotations } from './shield-annotations.ts';

export const NODE_CLAIMS = '/apis/karpenter.sh/v1/nodeclaims';
export const INSTANCE_TYPE = 'node.kubernetes.io/instance-type';
export const CAPACITY_TYPE = 'karpenter.sh/capacity-type';

export interface NodePool {
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly weight?: number;
    readonly replicas?: number;
    readonly limits?: Readonly<Record<string, string | number>>;
    readonly template: {
      readonly metadata?: ObjectMeta;
      readonly spec: {
        readonly nodeClassRef: { readonly group: string; readonly kind: string; readonly name: string };
        readonly requirements: readonly {
          key: string;
          operator: string;
          values?: readonly string[] | undefined;
        }[];
        readonly taints?: readonly { readonly key: string }[];
      };
    };
  };
  readonly status?: { readonly resources?: Readonly<Record<string, string>> };
}

export interface NodeClaim {
  readonly status?: { readonly nodeName?: string };
}

export async function nodePools(kube: Kube): Promise<NodePool[]> {
  const list = await kube
    .get<{ items: NodePool[] }>('/apis/karpenter.sh/v1/nodepools')
    .catch(throwUnless(404));
  if (list === undefined) throw new Failure('--open karpenter: this cluster has no karpenter.sh/v1 API');
  return list.items;
}

/**
 * The name of a node's NodeClaim. It is the same for every attempt, so that a crash never opens a node twice.
 */
export function claimName(run: string, planned: string): string {
  return `restow-${run}-${createHash('sha256').update(planned).digest('hex').slice(0, 8)}`;
}

/** The offer that a new node comes from: `m5.large` for `m5.large-new-1`. */
export function poolName({ name }: PlannedNode): string {
  return name.replace(/-new-\d+$/, '');
}

/** The labels that a new node must have. */
export function requiredLabels(node: PlannedNode): Record<string, string> {
  return {
    [INSTANCE_TYPE]: poolName(node),
    [CAPACITY_TYPE]: node.capacityType ?? 'on-demand',
    ...node.labels,
  };
}

/**
 * One NodeClaim per node, from the NodePool with the highest weight that allows it. Karpenter applies a pool's
 * limits only to its own claims, so they are checked here.
 * @throws Failure
 */
export function nodeClaimsFor(
  run: string,
  nodes: readonly PlannedNode[],
  pools: readonly NodePool[],
): object[] {
  const assigned = new Map(
    pools
      .toSorted((a, b) => (b.spec.weight ?? 0) - (a.spec.weight ?? 0))
      .map((pool) => [pool, [] as PlannedNode[]]),
  );
  return nodes.map((node) => {
    const matching = [...assigned].filter(([pool]) => allows(pool, node));
    const [pool, others] = matching.find(([each, taken]) => isWithinLimits(each, [...taken, node])) ?? [];
    if (pool === undefined)
      throw new Failure(
        matching.length === 0
          ? `no NodePool allows ${node.name}`
          : `${node.name} would exceed the limits of NodePool ${matching[0][0].metadata.name}`,
      );
    others?.push(node);
    return nodeClaim(run, node, pool);
  });
}

function allows(pool: NodePool, node: PlannedNode): boolean {
  const labels = requiredLabels(node);
  const { obstacle, labels: fixed, requirements, taints } = readNodePool(pool);
  return (
    obstacle === undefined &&
    [...fixed].every(([key, value]) => (labels[key] ?? value) === value) &&
    requirements.every((each) => !(each.key in labels) || meets(each, labels[each.key])) &&
    taints.every(({ key }) => node.taints?.some((taint) => taint.key === key))
  );
}

function isWithinLimits({ spec, status }: NodePool, nodes: readonly PlannedNode[]): boolean {
  const amount = (quantity: string | number = 0) => parseQuantity(quantity) ?? 0n;
  return Object.entries(spec.limits ?? {}).every(([resource, limit]) => {
    const added = nodes.reduce((sum, node) => sum + amount(capacityOf(node)[resource]), 0n);
    return amount(status?.resources?.[resource]) + added <= amount(limit);
  });
}

/** Limits count capacity, but a plan states only what is allocatable. */
function capacityOf(node: PlannedNode): PlannedNode['allocatable'] {
  const type = builtInType(requiredLabels(node)[INSTANCE_TYPE]);
  return { ...node.allocatable, ...(type && { cpu: type.cpu }), nodes: 1 };
}

function nodeClaim(run: string, node: PlannedNode, pool: NodePool): object {
  const {
    metadata,
    spec: { template },
  } = pool;
  const { nodeClassRef, requirements } = template.spec;
  const keys = new Set([INSTANCE_TYPE, CAPACITY_TYPE, ZONE, ...requirements.map(({ key }) => key)]);
  // Karpenter turns custom requirements into labels only on its own claims, and a node without them has drifted.
  const custom = [...customLabelValues(readNodePool(pool))].flatMap(([key, values]) =>
    values.slice(0, 1).map((value) => [key, value]),
  );
  const pinned: Record<string, string> = Object.fromEntries([
    ...custom,
    ...Object.entries(requiredLabels(node)).filter(([key]) => keys.has(key)),
  ]);
  // With the pool's hash, Karpenter detects drift as for its own claims.
  const hashes = Object.entries(metadata.annotations ?? {}).filter(([key]) =>
    key.startsWith(`${NODE_POOL}-hash`),
  );
  return {
    apiVersion: 'karpenter.sh/v1',
    kind: 'NodeClaim',
    metadata: {
      name: claimName(run, node.name),
      labels: {
        ...template.metadata?.labels,
        ...pinned,
        [NODE_POOL]: metadata.name,
        [`${nodeClassRef.group}/${nodeClassRef.kind.toLowerCase()}`]: nodeClassRef.name,
      },
      annotations: {
        ...template.metadata?.annotations,
        ...Object.fromEntries(hashes),
        // Without these annotations, Karpenter would remove the new node as empty. It copies them to the node,
        // and then reads only the node's.
        ...shieldAnnotations(run, template.metadata?.annotations),
      },
      ownerReferences: [
        { apiVersion: 'karpenter.sh/v1', kind: 'NodePool', name: metadata.name, uid: metadata.uid },
      ],
    },
    spec: {
      ...template.spec,
      requirements: [
        // Without `minValues`, which a single instance type cannot meet.
        ...requirements
          .filter(({ key }) => !(key in pinned))
          .map(({ key, operator, values }) => ({ key, operator, values })),
        ...Object.entries(pinned).map(([key, value]) => ({ key, operator: 'In', values: [value] })),
      ],
    },
  };
}
