/** An executor sees a cluster, but not what a person has added to its snapshot. */

import { underRules } from '../later-checks/under-rules.ts';
import { ownerKey } from '../model/replicas/owners.ts';
import { replicasOf } from '../model/replicas/replicas.ts';
import { AGENT_PIN } from '../model/request/agent-limits.ts';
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
  const pinned = withStatedPins(reported, last);
  const partsOf = earlierParts(last);
  const restricted = {
    ...pinned,
    workloads: pinned.workloads.map((each) => withStatedMode(each, partsOf(each).own)),
  };
  const compliance = reported.compliance ?? last.compliance;
  return {
    ...underRules(withStatedPrices(restricted, last), { network, rules: { routedPaths: true } }),
    ...(compliance && { compliance }),
  };
}

/** The reported cluster with the `movable: false` and `removable: false` that a person has stated in the last snapshot. */
export function withStatedPins(reported: Snapshot, last: Snapshot): Snapshot {
  const nodes = new Map(last.nodes.map((node) => [node.name, node]));
  const partsOf = earlierParts(last);
  return {
    ...reported,
    nodes: reported.nodes.map((node) => withStatedRetention(node, nodes.get(node.name))),
    workloads: reported.workloads.map((each) => withStatedLimits(each, partsOf(each))),
  };
}

/** The workloads and nodes of an upload that a person has pinned in the last snapshot, and that it leaves free. */
export function liftedPins(next: Snapshot, last: Snapshot): string[] {
  const pinned = withStatedPins(next, last);
  const movable = (workload: Workload): number =>
    workload.movable === false ? -1 : replicasOf(workload).filter((replica) => replica.movable).length;
  return [
    ...next.workloads
      .filter((each, w) => each !== pinned.workloads[w] && movable(each) > movable(pinned.workloads[w]))
      .map(workloadKey),
    ...next.nodes
      .filter(({ removable }, n) => removable !== false && pinned.nodes[n].removable === false)
      .map(({ name }) => `the node ${name}`),
  ];
}

/** A person's pins on the nodes and workloads that an upload lacks. They hold again when those return. */
export type DormantPins = Pick<Snapshot, 'nodes' | 'workloads'>;

/**
 * Characters for the dormant pins of nodes, and for those of workloads. Pinned batch jobs never return, and each request
 * reads the deployment's row, which holds at most 2 MB on D1.
 */
const DORMANT_LENGTH = 100_000;

/** The last snapshot with the pins that it has no place for. The older ones come last among nodes, and first among workloads. */
export function withDormant(last: Snapshot, { nodes, workloads }: DormantPins): Snapshot {
  return { ...last, nodes: [...last.nodes, ...nodes], workloads: [...workloads, ...last.workloads] };
}

/**
 * @param last from `withDormant`
 * @param isLifting whether `next` is a person's, and so lifts the pins of all that it lists
 * @returns undefined if there are none
 */
export function dormantPins(next: Snapshot, last: Snapshot, isLifting: boolean): DormantPins | undefined {
  const ownerOf = (workload: Workload): string => ownerKey(workloadKey(workload));
  const present = new Set(next.nodes.map(({ name }) => name));
  const running = new Set(
    next.workloads.filter((each) => isLifting || replicasOf(each).length > 0).map(ownerOf),
  );
  const nodes = last.nodes
    .filter((node) => isStatedRetention(node) && !present.has(node.name))
    .map(({ name }) => ({ name, allocatable: {}, removable: false }));
  const pinned = last.workloads.filter((each) => !running.has(ownerOf(each))).flatMap(statedPinsOf);
  const workloads = [...new Map(pinned.map((each) => [workloadKey(each), each])).values()];
  if (nodes.length + workloads.length === 0) return undefined;
  return { nodes: newestThatFit(nodes), workloads: newestThatFit(workloads.reverse()).reverse() };
}

/** @param pins the newest first */
function newestThatFit<Pinned>(pins: readonly Pinned[]): Pinned[] {
  let left = DORMANT_LENGTH;
  return pins.filter((each) => {
    const { length } = JSON.stringify(each);
    if (length > left) return false;
    left -= length;
    return true;
  });
}

/** The workload with nothing but a person's pins, if it has any. */
function statedPinsOf(workload: Workload): Workload[] {
  const { namespace, name, movableReason, replicas } = workload;
  const bare = { namespace, name, requests: {} };
  if (isStatedPin(workload)) return [{ ...bare, movable: false, movableReason, replicas: {} }];
  const held = Array.isArray(replicas) ? replicas.filter(isStatedPin) : [];
  return held.length > 0 ? [{ ...bare, replicas: held }] : [];
}

export function hasStatedPins({ nodes, workloads }: Snapshot): boolean {
  return (
    nodes.some(isStatedRetention) ||
    workloads.some(
      (each) => isStatedPin(each) || (Array.isArray(each.replicas) && each.replicas.some(isStatedPin)),
    )
  );
}

/** An agent gives a reason for each of its own pins, but no code. With one, they are not mistaken for a person's. */
export function withAgentCodes(snapshot: Snapshot): Snapshot {
  const workloads = snapshot.workloads.map((each) =>
    isStatedPin(each) && each.movableReason ? { ...each, pins: [{ code: AGENT_PIN }] } : each,
  );
  return { ...snapshot, workloads };
}

/** A conversion gives a code to every pin. */
function isStatedPin({ movable, pins }: Pick<Workload, 'movable' | 'pins'>): boolean {
  return movable === false && !pins;
}

/** A conversion gives a reason for every node that it keeps. */
function isStatedRetention({ removable, removableReason }: Node): boolean {
  return removable === false && !removableReason;
}

interface Parts {
  /** All workloads of the owner. */
  readonly all: readonly Workload[];
  /** The workload of the same name, or else all. */
  readonly own: readonly Workload[];
}

/** A conversion may split an owner's pods into other parts than last time. */
function earlierParts(last: Snapshot): (workload: Workload) => Parts {
  const owners = Map.groupBy(last.workloads, (each) => ownerKey(workloadKey(each)));
  return (workload) => {
    const all = owners.get(ownerKey(workloadKey(workload))) ?? [];
    const own = all.find((each) => workloadKey(each) === workloadKey(workload));
    return { all, own: own ? [own] : all };
  };
}

function withStatedMode(workload: Workload, before: readonly Workload[]): Workload {
  return before.some(({ mode }) => mode === 'recreate') ? { ...workload, mode: 'recreate' } : workload;
}

function withStatedRetention(node: Node, old: Node | undefined): Node {
  if (!old || !isStatedRetention(old)) return node;
  const { removableReason: _, ...rest } = node;
  return { ...rest, removable: false };
}

/** A stated pin stays without a code, so that it outlasts the next report too. */
function withStatedLimits(workload: Workload, { all, own }: Parts): Workload {
  const pinned = own.find(isStatedPin);
  if (pinned) return withStatedPin(workload, pinned.movableReason);
  const held = all.flatMap(replicasOf).filter(({ movable, pins }) => !movable && !pins?.length);
  return held.length > 0 ? withHeldReplicas(workload, held) : workload;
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
