/** An executor sees a cluster, but not what a person has added to its snapshot. */

import { underRules } from '../later-checks/under-rules.ts';
import { ownerKey } from '../model/replicas/owners.ts';
import { replicasOf } from '../model/replicas/replicas.ts';
import {
  type Node,
  type PlacedReplica,
  type Snapshot,
  type Workload,
  workloadKey,
} from '../model/snapshot.ts';
import { withStatedPrices } from '../prices/keep-stated.ts';

/**
 * The reported cluster with the pins, modes, prices, network data and rules of the last snapshot, for the nodes and
 * workloads that still exist. What a conversion found there is not kept, and no restriction of the report is lifted.
 */
export function withStatedFacts(reported: Snapshot, last: Snapshot): Snapshot {
  const { latency, calls, paths, externals, bandwidth } = last;
  const stated = last.trafficPrices?.filter(({ estimated }) => !estimated);
  const trafficPrices = stated?.length || last.trafficPrices?.length === 0 ? stated : undefined;
  const statesTraffic =
    reported.trafficPrices?.every(({ estimated }) => estimated) === false ||
    reported.trafficPrices?.length === 0;
  const network = {
    latency,
    calls,
    paths,
    externals,
    bandwidth,
    trafficPrices: statesTraffic ? undefined : trafficPrices,
  };
  const nodes = new Map(last.nodes.map((node) => [node.name, node]));
  // A conversion may split an owner's pods into other parts than last time.
  const owners = Map.groupBy(last.workloads, (each) => ownerKey(workloadKey(each)));
  const restricted = {
    ...reported,
    nodes: reported.nodes.map((node) => withStatedRetention(node, nodes.get(node.name))),
    workloads: reported.workloads.map((each) =>
      withStatedLimits(each, owners.get(ownerKey(workloadKey(each))) ?? []),
    ),
  };
  const compliance = reported.compliance ?? last.compliance;
  return {
    ...underRules(withStatedPrices(restricted, last), { network, rules: { routedPaths: true } }),
    ...(compliance && { compliance }),
  };
}

/** A conversion gives a reason for every node that it keeps. */
function withStatedRetention(node: Node, old: Node | undefined): Node {
  if (old?.removable !== false || old.removableReason) return node;
  const { removableReason: _, ...rest } = node;
  return { ...rest, removable: false };
}

/** A conversion gives a code to every pin. A stated pin stays without one, so that it outlasts the next report too. */
function withStatedLimits(workload: Workload, parts: readonly Workload[]): Workload {
  const own = parts.find((each) => workloadKey(each) === workloadKey(workload));
  const before = own ? [own] : parts;
  const restarts = workload.mode !== 'recreate' && before.some(({ mode }) => mode === 'recreate');
  const limited: Workload = { ...workload, ...(restarts && { mode: 'recreate' }) };
  const pinned = before.find(({ movable, pins }) => movable === false && !pins);
  if (pinned) return withStatedPin(limited, pinned.movableReason);
  const held = parts.flatMap(replicasOf).filter(({ movable, pins }) => !movable && !pins?.length);
  return held.length > 0 ? withHeldReplicas(limited, held) : limited;
}

function withStatedPin<Pinned extends Pick<Workload, 'movable' | 'movableReason' | 'pins'>>(
  { movableReason: _, pins: __, ...rest }: Pinned,
  movableReason: string | undefined,
): Pinned {
  return { ...rest, movable: false, ...(movableReason && { movableReason }) } as Pinned;
}

/** A replica is known by its name, or else by its node, because a rollout or a hand-written snapshot has other names. */
function withHeldReplicas(workload: Workload, held: ReturnType<typeof replicasOf>): Workload {
  const replicas: PlacedReplica[] = Array.isArray(workload.replicas)
    ? [...workload.replicas]
    : Object.entries(workload.replicas).flatMap(([node, count]) =>
        Array.from({ length: count }, () => ({ node })),
      );
  const taken = new Set<number>();
  for (const { name, node, movableReason } of held) {
    const byName = replicas.findIndex((each) => each.name === name);
    const i = byName >= 0 ? byName : replicas.findIndex((each, j) => each.node === node && !taken.has(j));
    if (i >= 0) replicas[i] = withStatedPin<PlacedReplica>(replicas[i], movableReason);
    taken.add(i);
  }
  return { ...workload, replicas };
}
