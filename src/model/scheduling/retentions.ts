import type { NodeNeed } from '../snapshot/facts.ts';
import { cloudOfInstance, labelOf } from '../snapshot/instances.ts';
import { withFacts } from '../snapshot/with-facts.ts';
import type { Node, Snapshot } from '../snapshot.ts';
import { replacedEntryNodes } from './entry-nodes.ts';

type Reason = NonNullable<Node['removableReason']>;
type Listed = { readonly nodes?: readonly string[] | undefined } | undefined;

/** Why a node may not be removed, even when it is empty. */
export interface Retention {
  readonly cause:
    | Reason
    | (typeof NEEDS)[number][1]
    | 'marked'
    | 'keep'
    | 'exclude'
    | 'zonal-shift'
    | 'stopped';
  readonly why: string;
  /** The DaemonSet or autoscaler that needs the node. */
  readonly daemon?: string;
}

const RETAINED: Readonly<Record<Reason | 'marked', string>> = {
  'control-plane': 'it runs the control plane',
  virtual: 'it is billed per pod',
  annotation: 'it is marked against removal',
  'local-data': 'it holds a local volume',
  reserved: 'its capacity is paid for in any case',
  starting: 'it is still starting',
  'system-pool': 'its pool needs it',
  'capacity-buffer': 'it holds room for future pods',
  unmanaged: 'the autoscaler that removes emptied nodes does not manage it',
  marked: 'it is marked as not removable',
};

/** The kinds of needs, each with its cause, the node's reason that it explains, and its words. */
const NEEDS = [
  [['service', 'egress', 'ingress'], 'ingress-nodes', 'system-pool', 'takes outside traffic on it'],
  [['storage'], 'storage-nodes', 'local-data', 'may keep the data of volumes on it'],
  [['autoscaler'], 'autoscaler-node', 'system-pool', 'runs only on it, and cannot add a node for itself'],
  [['tainted-pool'], 'tainted-pool', 'system-pool', 'has no autoscaler that would bring its last node back'],
  [['region-worker'], 'region-worker', 'system-pool', 'may need a worker in its region'],
] as const;

/** Amazon EKS sets this taint on the nodes of a zone while a zonal shift takes its traffic away. */
export const ZONAL_SHIFT = 'eks-arc-zonal-shift/impaired-zone';

export const SHIFTED: Retention = {
  cause: 'zonal-shift',
  why: 'its zone is shifted away, and needs it afterwards',
};

/** The nodes of a zone that is shifted away. They stay unless a drain names them. */
export function shiftedNodes({ nodes }: Pick<Snapshot, 'nodes'>): Set<string> {
  const shifted = nodes.filter(
    ({ taints, billedWhenEmpty }) =>
      billedWhenEmpty !== false && taints?.some(({ key }) => key === ZONAL_SHIFT),
  );
  return new Set(shifted.map(({ name }) => name));
}

const STOPPED: Retention = { cause: 'stopped', why: 'its machine is stopped' };
/** Azure's taint is the same for a machine that is still billed. */
const STOPPED_AT_AZURE: Retention = { ...STOPPED, why: `${STOPPED.why}, and is free only once deallocated` };

/** An owner keeps stopped machines for a fast start, so they stay unless a drain names them. */
function stoppedNodes({ nodes }: Pick<Snapshot, 'nodes'>): Node[] {
  return nodes.filter(({ stopped }) => stopped);
}

/** The nodes that may not be removed, by name. Bills, reports and runs all ask this function. */
export function retentions(
  snapshot: Pick<Snapshot, 'nodes' | 'facts'>,
  {
    keep,
    exclude,
    drain,
  }: { readonly keep?: Listed; readonly exclude?: Listed; readonly drain?: Listed } = {},
): Map<string, Retention> {
  // A later cause is more exact, and replaces an earlier one.
  const found = new Map<string, Retention>();
  for (const name of keep?.nodes ?? []) found.set(name, { cause: 'keep', why: 'the option keep lists it' });
  for (const name of shiftedNodes(snapshot)) if (found.has(name)) found.set(name, SHIFTED);
  for (const name of exclude?.nodes ?? [])
    found.set(name, { cause: 'exclude', why: 'it is excluded from planning' });
  const drained = new Set(drain?.nodes);
  for (const node of stoppedNodes(snapshot).filter(({ name }) => !drained.has(name)))
    found.set(
      node.name,
      cloudOfInstance(labelOf(node, 'instanceType')) === 'azure' ? STOPPED_AT_AZURE : STOPPED,
    );
  const replaced = replacedEntryNodes(snapshot, keep?.nodes);
  for (const { name, removable, removableReason: cause = 'marked' } of snapshot.nodes)
    if (removable === false && !replaced.has(name)) found.set(name, { cause, why: RETAINED[cause] });
  for (const [kinds, cause, reason, does] of NEEDS)
    for (const { subject: daemon, nodes: names } of needsOf(snapshot, ...kinds))
      for (const name of names.filter((each) => found.get(each)?.cause === reason))
        found.set(name, { cause, daemon, why: `${daemon} ${does}` });
  return found;
}

export function needsOf({ facts }: Pick<Snapshot, 'facts'>, ...kinds: NodeNeed['kind'][]): NodeNeed[] {
  return facts?.needs?.filter(({ kind }) => kinds.includes(kind)) ?? [];
}

/** Releases the nodes that stay only as the last of a tainted pool. */
export function withoutTaintedPools(snapshot: Snapshot): Snapshot {
  const { pools, others = [] } = Object.groupBy(snapshot.facts?.needs ?? [], ({ kind }) =>
    kind === 'tainted-pool' ? 'pools' : 'others',
  );
  if (!pools) return snapshot;
  const nodesOf = (some: readonly { nodes: string[] }[] = []): Set<string> =>
    new Set(some.flatMap(({ nodes }) => nodes));
  const released = nodesOf(pools).difference(nodesOf(others));
  const holders = nodesOf(snapshot.facts?.futurePods);
  const nodes = snapshot.nodes.map((node): Node => {
    if (!released.has(node.name) || node.removableReason !== 'system-pool') return node;
    const { removable: _, removableReason: __, ...free } = node;
    return holders.has(node.name) ? retained(free, 'capacity-buffer') : free;
  });
  return withFacts({ ...snapshot, nodes }, { needs: others, ignoresTaintedPools: true });
}

/** Keeps the node. An earlier reason stands, except a place for future pods, which can move to another node. */
export function retained(node: Node, reason: Reason): Node {
  const { removableReason: earlier = reason } = node;
  return { ...node, removable: false, removableReason: earlier === 'capacity-buffer' ? reason : earlier };
}
