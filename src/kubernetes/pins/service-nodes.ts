/** Chooses the nodes that stay because traffic enters or leaves the cluster only through them. */

import type { Node } from 'kubernetes-types/core/v1';
import { type JsonRecord, recordAt } from '../../input/record.ts';
import { firstAndMore } from '../../model/plan/plan-causes.ts';
import { mismatchOf, untolerated } from '../../model/scheduling/node-selection.ts';
import type { Balancer, Facts } from '../../model/snapshot/facts.ts';
import { workloadKey } from '../../model/snapshot.ts';
import { memoized } from '../../model/values/memoized.ts';
import { type DaemonNodes, isReleased, twoOf } from '../nodes/daemon-nodes.ts';
import type { Entries, Entry } from '../nodes/entry-nodes.ts';
import type { ClusterNode } from '../objects/node.ts';
import { TEMPORARY_PINS } from '../objects/pin-reasons.ts';
import { retentionOf } from '../objects/retention.ts';
import type { PlacedWorkload } from '../snapshot/workloads.ts';
import type { Warnings } from '../warnings.ts';

/** OpenShift holds egress addresses only on nodes with this label. */
const EGRESS = 'k8s.ovn.org/egress-assignable';

/** Begins the label of a need that comes from a missing permission. The resources follow. */
export const UNREAD_LABEL = 'list ';

const MAX_TITLE = 200;

interface Surroundings {
  readonly nodes: readonly ClusterNode[];
  readonly workloads: readonly PlacedWorkload[];
  /** The nodes that stay for another, lasting reason. */
  readonly staying: ReadonlySet<string>;
}

/** @param isUnpinned whether the user has overridden the annotations that keep nodes */
export function stayingNodes(
  nodes: readonly ClusterNode[],
  localData: ReadonlySet<string>,
  daemons: readonly DaemonNodes[],
  isUnpinned: boolean,
): Set<string> {
  const retained = nodes.filter(({ object }) => {
    const reason = retentionOf(object.claimed.raw as Node);
    return reason === 'annotation' ? !isUnpinned : reason !== undefined;
  });
  return new Set([
    ...retained.map(({ name }) => name),
    ...localData,
    ...daemons.flatMap(({ code, nodes: kept }) => (code === 'sole' ? [] : kept)),
  ]);
}

export function serviceNodes(entries: Entries, surroundings: Surroundings): DaemonNodes[] {
  const { nodes, workloads, staying } = surroundings;
  const keptOf = memoized((entry: Entry): string[] =>
    entry.isByAddress
      ? nodes.flatMap((node) => (entry.nodes.has(node.name) && !isReleased(node) ? node.name : []))
      : lastOf(entry.nodes, surroundings),
  );
  const confined = Map.groupBy(
    workloads
      .flatMap(({ pods }) => pods)
      .flatMap(({ pod, own, node }) => entries.confining(pod, own).map((service) => ({ service, node }))),
    ({ service }) => service,
  );
  const ofServices = [...entries.ofService].map(([service, own]): DaemonNodes => {
    const hosts = (confined.get(service) ?? []).map(({ node }) => node);
    return {
      code: 'service',
      daemon: titleOf(service),
      label: labelOf(own),
      nodes: [...new Set(own.flatMap(keptOf)).difference(staying)],
      hosts: [...new Set(hosts).difference(staying)],
    };
  });
  const egress = new Set(nodes.flatMap(({ name, labels }) => (labels.has(EGRESS) ? name : [])));
  const ofEgress: DaemonNodes = {
    code: 'egress',
    daemon: 'EgressIP',
    label: EGRESS,
    nodes: egress.size > 0 ? lastOf(egress, surroundings).filter((name) => !staying.has(name)) : [],
  };
  return [...ofServices, ofEgress].filter(({ nodes: kept, hosts = [] }) => kept.length + hosts.length > 0);
}

/**
 * What plans must know to count the option `keep`, and to tell which Services a drain cuts off.
 * @param kept all nodes that stay for a daemon or a Service
 * @param retainedOtherwise gives the reason for which each node would stay without the Services
 */
export function balancerFacts(
  entries: Entries,
  workloads: readonly PlacedWorkload[],
  kept: readonly DaemonNodes[],
  retainedOtherwise: () => ReadonlyMap<string, string | undefined>,
): Facts {
  const uses = [...entries.ofService].flatMap(([service, own]) => own.map((entry) => ({ service, entry })));
  const served = Map.groupBy(
    workloads.flatMap(({ workload, pods }) =>
      (pods.length > 0 ? entries.localServicesOf(pods[0].pod) : []).map((service) => ({
        service,
        key: workloadKey(workload),
      })),
    ),
    ({ service }) => service,
  );
  const { chosen = [], needed = [] } = Object.groupBy(
    kept.filter(({ code }) => ['service', 'egress', 'ingress'].includes(code)),
    ({ code, label }) =>
      code === 'service' && label !== 'externalIPs' && !label?.startsWith(UNREAD_LABEL) ? 'chosen' : 'needed',
  );
  const nodesOf = (some: readonly DaemonNodes[]): Set<string> => new Set(some.flatMap(({ nodes }) => nodes));
  const reasons = chosen.length > 0 ? retainedOtherwise() : undefined;
  const replaceableNodes = [...nodesOf(chosen).difference(nodesOf(needed))].filter(
    (name) => !reasons?.get(name),
  );
  const balancers = Array.from(
    Map.groupBy(uses, ({ entry }) => entry),
    ([entry, some]): Balancer => {
      const localServices = some.flatMap(({ service }) => {
        const keys = served.get(service)?.map(({ key }) => key);
        return keys ? { subject: titleOf(service), workloads: keys } : [];
      });
      return {
        subject: firstAndMore(some.map(({ service }) => titleOf(service).slice(0, MAX_TITLE))),
        nodes: [...entry.nodes],
        // A new node has no excluding label, but it may lack a required one.
        takesNewNodes: entry.requirements.every(({ operator }) => operator === 'NotIn'),
        ...(localServices.length > 0 && { localServices }),
      };
    },
  );
  return { balancers, replaceableNodes };
}

/** Without the objects that select them, any node that a Service's other rules allow may be one that it needs. */
export function unreadNodes(
  entries: Entries,
  nodes: readonly ClusterNode[],
  warnings: Warnings,
): DaemonNodes[] {
  const byResources = Map.groupBy(entries.unread.keys(), (service) => entries.unread.get(service) as string);
  return Array.from(byResources, ([resources, services]): DaemonNodes => {
    for (const service of services) warnings.add('unread-selectors', resources, titleOf(service));
    const mayServe = ({ name }: ClusterNode): boolean =>
      services.some(
        (service) => entries.ofService.get(service)?.some((entry) => entry.nodes.has(name)) ?? true,
      );
    return {
      code: 'service',
      daemon: firstAndMore(services.map((service) => titleOf(service).slice(0, MAX_TITLE))),
      label: UNREAD_LABEL + resources,
      nodes: nodes.flatMap((node) => (mayServe(node) && !isReleased(node) ? node.name : [])),
    };
  });
}

function titleOf(service: JsonRecord): string {
  const { namespace = 'default', name } = recordAt(service, 'metadata');
  return `Service ${namespace}/${name}`.slice(0, 320);
}

/** The announcer or label that limits the Service, or the field that does. A selector comes last, and says most. */
function labelOf(entries: readonly Entry[]): string {
  if (entries.some(({ isByAddress }) => isByAddress)) return 'externalIPs';
  return entries[0].announcer ?? entries[0].requirements.at(-1)?.key ?? '';
}

/** Two of the nodes, if a plan could otherwise remove them all. The choice stays the same during a run. */
function lastOf(names: ReadonlySet<string>, { nodes, workloads, staying }: Surroundings): string[] {
  const { own = [], others = [] } = Object.groupBy(nodes, ({ name }) => (names.has(name) ? 'own' : 'others'));
  const open = others.filter(isUsable);
  const ready = new Set(own.flatMap(({ name, ready }) => (ready ? name : [])));
  // A pod with a negative priority may be a placeholder, which keeps no node.
  const keepsOne = workloads.some(({ pods }) =>
    pods.some(
      ({ pod, node, own: demands }) =>
        ready.has(node) && pod.priority >= 0 && open.every((other) => mismatchOf(demands, other)),
    ),
  );
  if (open.length === 0 || keepsOne) return [];
  if (own.filter((node) => isUsable(node) && staying.has(node.name)).length >= 2) return [];
  const held = staying.union(heldNodes(workloads));
  // A node that stays anyway costs nothing more. One with a taint or a GPU takes few of the other pods.
  const rank = (node: ClusterNode): number => {
    if (!node.ready) return 3;
    return held.has(node.name) ? 0 : isDedicated(node) ? 2 : 1;
  };
  const candidates = own.filter((node) => !isReleased(node));
  const free = candidates.filter((node) => isUsable(node) && held.has(node.name));
  // The smallest nodes give up the least saving.
  return twoOf(free.length >= 2 ? free : candidates, (a, b) => rank(a) - rank(b) || cpuOf(a) - cpuOf(b));
}

/** The nodes of pods that a default plan leaves in place. Pins that come and go, and overrides, must not change them. */
function heldNodes(workloads: readonly PlacedWorkload[]): Set<string> {
  const held = workloads.flatMap(({ workload, pods }) =>
    pods.filter(({ pod, owner }) => {
      const codes = [...owner.reasons, ...pod.reasons].map(({ code }) => code);
      if (codes.includes('job')) return false;
      return workload.mode === 'recreate' || codes.some((code) => !TEMPORARY_PINS.has(code));
    }),
  );
  return new Set(held.map(({ node }) => node));
}

function cpuOf({ allocatable }: ClusterNode): number {
  return Number(allocatable.get('cpu') ?? 0n);
}

function isUsable({ ready, unschedulable }: ClusterNode): boolean {
  return ready && !unschedulable;
}

/** The taints of a run and of a node's state come and go, so they do not count. */
function isDedicated({ taints, allocatable }: ClusterNode): boolean {
  const lasting = taints.filter(({ key }) => !/^(restow\.dev|node\.kubernetes\.io)\//.test(key));
  return (
    untolerated(lasting, []) !== undefined ||
    [...allocatable].some(([name, amount]) => name.endsWith('/gpu') && amount > 0n)
  );
}
