/** Keeps one node of each set whose last node nothing would bring back: a tainted pool, and a load balancer's region. */

import { type JsonRecord, recordAt } from '../../input/record.ts';
import { replicasOf } from '../../model/replicas/replicas.ts';
import { mismatchOf, requiredTerms } from '../../model/scheduling/node-selection.ts';
import { retained } from '../../model/scheduling/retentions.ts';
import { byName, occupiedNodes } from '../../model/snapshot/placement.ts';
import { withFacts } from '../../model/snapshot/with-facts.ts';
import type { Node, Snapshot, Workload } from '../../model/snapshot.ts';
import { EXCLUDED, REMOVABLE } from '../input/annotations.ts';
import { isUnassigned } from '../input/load-balancers.ts';
import { balancedRegions, cloudRegions } from '../objects/cloud-regions.ts';
import type { ClusterNode } from '../objects/node.ts';
import { pinCodesOf, TEMPORARY_PINS } from '../objects/pin-reasons.ts';
import { isStartupTaint } from '../objects/starting.ts';
import { isReleased } from './daemon-nodes.ts';
import { groupOfNode } from './group-templates.ts';

/** Kubernetes, clouds, autoscalers and runs set these for a node's state. Users put their own under `node.kubernetes.io/` too. */
const STATE_TAINT =
  /^(node\.kubernetes\.io\/(not-ready|unreachable|unschedulable|network-unavailable|out-of-service|\w+-pressure)|\w+ClusterAutoscaler|karpenter\.sh\/disrupt\w+|node\.cloudprovider\.kubernetes\.io\/shutdown|aws-node-termination-handler\/.*|cloud\.google\.com\/impending-node-termination|restow\.dev\/.*)$/;
/** These reasons end by themselves, so they do not keep a set's last node. */
const PASSING: readonly Node['removableReason'][] = ['starting', 'capacity-buffer'];

interface NodeSet {
  readonly code: 'tainted-pool' | 'region-worker';
  readonly subject: string;
  readonly members: readonly ClusterNode[];
}

/** Such as `ci with the taint dedicated=ci`. Empty if the node has neither a group nor such a taint. */
export function poolTitle({ labels, taints }: Pick<ClusterNode, 'labels' | 'taints'>): string {
  const texts = taints
    .filter(({ key }) => !STATE_TAINT.test(key))
    .map(({ key, value }) => (value ? `${key}=${value}` : key));
  const group = groupOfNode({ labels });
  if (texts.length === 0) return group;
  return `${group ? `${group} ` : ''}with the taint ${[...new Set(texts)].sort().join(', ')}`;
}

/**
 * The choice ignores prices and passing pins, so that a run makes the same one.
 * @param services undefined if a live cluster's cannot be read, so that they may include a load balancer
 * @param isRefilled whether an autoscaler adds a node like this one when a pod needs it
 * @param isObserved whether a check or a run reads the cluster. Its plan may have emptied a spot pool.
 */
export function withLastNodes(
  snapshot: Snapshot,
  nodes: readonly ClusterNode[],
  services: readonly JsonRecord[] | undefined,
  isRefilled: (node: ClusterNode) => boolean,
  isObserved = false,
): Snapshot {
  const reasons = new Map(snapshot.nodes.map(({ name, removableReason }) => [name, removableReason]));
  // Virtual nodes lack the labels of their region.
  const machines = nodes.filter(({ name }) => reasons.get(name) !== 'virtual');
  const occupied = isObserved ? undefined : occupiedNodes(snapshot);
  const pools = snapshot.facts?.ignoresTaintedPools ? [] : taintedPools(machines, isRefilled, occupied);
  const sets = [...pools, ...regionWorkers(machines, services, reasons)];
  if (sets.length === 0) return snapshot;
  const staying = new Set(
    [...reasons].flatMap(([name, reason]) => (reason && !PASSING.includes(reason) ? name : [])),
  );
  const held = heldNodes(snapshot.workloads);
  const needs = sets.flatMap(({ code, subject, members }) => {
    const usable = members.filter(({ ready, unschedulable }) => ready && !unschedulable);
    if (usable.some(({ name }) => staying.has(name)) || confinesPods(usable, nodes, snapshot.workloads))
      return [];
    // A node that stays anyway costs nothing more, and the smallest gives up the least saving.
    const [kept] = usable
      .filter((node) => !isReleased(node))
      .sort(
        (a, b) =>
          Number(held.has(b.name)) - Number(held.has(a.name)) ||
          cpuOf(a) - cpuOf(b) ||
          byName(a.name, b.name),
      );
    if (!kept) return [];
    staying.add(kept.name);
    return { kind: code, subject: subject.slice(0, 320), nodes: [kept.name] };
  });
  const kept = new Set(needs.flatMap((need) => need.nodes));
  const marked = snapshot.nodes.map((node) => (kept.has(node.name) ? retained(node, 'system-pool') : node));
  return withFacts({ ...snapshot, nodes: marked }, { needs: [...(snapshot.facts?.needs ?? []), ...needs] });
}

/**
 * A taint reserves a pool for pods that may come later, such as CI jobs. A spot pool that has pods needs no such node:
 * they either keep one themselves, or show that they can do without the pool.
 * @param occupied the nodes that have pods. Without it, no spot pool keeps a node.
 */
function taintedPools(
  nodes: readonly ClusterNode[],
  isRefilled: (node: ClusterNode) => boolean,
  occupied?: ReadonlySet<string>,
): NodeSet[] {
  const reserving = ({ taints }: ClusterNode): ClusterNode['taints'] =>
    taints.filter(
      ({ key, effect }) => effect !== 'PreferNoSchedule' && !STATE_TAINT.test(key) && !isStartupTaint(key),
    );
  const tainted = nodes.filter((node) => reserving(node).length > 0);
  return [...Map.groupBy(tainted, (node) => poolTitle({ labels: node.labels, taints: reserving(node) }))]
    .filter(([, members]) => !members.some(isRefilled))
    .map(([title, members]) => {
      const lasting = members.filter(({ capacityType }) => capacityType !== 'spot');
      const isIdleSpot = lasting.length === 0 && occupied && !members.some(({ name }) => occupied.has(name));
      return { code: 'tainted-pool', subject: `the pool ${title}`, members: isIdleSpot ? members : lasting };
    });
}

/** A cloud's load balancer sends only to workers in its own region. */
function regionWorkers(
  nodes: readonly ClusterNode[],
  services: readonly JsonRecord[] | undefined,
  reasons: ReadonlyMap<string, Node['removableReason']>,
): NodeSet[] {
  const isBalancer = (service: JsonRecord): boolean =>
    recordAt(service, 'spec')['type'] === 'LoadBalancer' &&
    !isUnassigned(service) &&
    recordAt(service, 'metadata', 'annotations')[REMOVABLE] !== 'true';
  if (services && !services.some(isBalancer)) return [];
  const regions = balancedRegions(cloudRegions(nodes));
  return (regions.length > 1 ? regions : [])
    .filter(({ cloud, name }) => cloud || name)
    .map(({ cloud, name, nodes: members }) => ({
      code: 'region-worker',
      subject: `a load balancer in ${name || cloud}`,
      members: members.filter(
        (node) => reasons.get(node.name) !== 'control-plane' && !node.labels.has(EXCLUDED),
      ),
    }));
}

/** Whether some pod runs on these nodes, and selects no other. One of them then stays, whichever the plan chooses. */
function confinesPods(
  members: readonly ClusterNode[],
  nodes: readonly ClusterNode[],
  workloads: readonly Workload[],
): boolean {
  const names = new Set(members.map(({ name }) => name));
  const others = nodes.filter(({ name }) => !names.has(name));
  return workloads.some((workload) => {
    // A pod with a negative priority may be a placeholder, which keeps no node.
    if ((workload.priority ?? 0) < 0 || !replicasOf(workload).some(({ node }) => names.has(node)))
      return false;
    const demands = {
      nodeSelector: Object.entries(workload.nodeSelector ?? {}),
      terms: requiredTerms(workload),
    };
    return others.every((node) => mismatchOf(demands, node));
  });
}

/** The nodes of the pods that a default plan leaves in place for a lasting reason. */
function heldNodes(workloads: readonly Workload[]): Set<string> {
  const isLasting = (code: string): boolean => code !== 'job' && !TEMPORARY_PINS.has(code);
  return new Set(
    workloads.flatMap((workload) =>
      replicasOf(workload).flatMap((replica) =>
        workload.mode === 'recreate' || pinCodesOf(replica).some(isLasting) ? replica.node : [],
      ),
    ),
  );
}

function cpuOf({ allocatable }: ClusterNode): number {
  return Number(allocatable.get('cpu') ?? 0n);
}
