/** What a report says about the nodes that outside traffic keeps in use. */

import { REMOVABLE } from '../../kubernetes/input/annotations.ts';
import { ANNOUNCER_NAMES } from '../../kubernetes/nodes/balancers.ts';
import { UNREAD_LABEL } from '../../kubernetes/pins/service-nodes.ts';
import type { Plan } from '../../model/plan.ts';
import { unreachedNodes } from '../../model/scheduling/borders.ts';
import { needsOf, retentions } from '../../model/scheduling/retentions.ts';
import { type Node, refKey, type Snapshot, workloadKey } from '../../model/snapshot.ts';
import type { savingTest } from './saving-test.ts';

const CAUSE = 'ingress-nodes';
const RELEASE = `${REMOVABLE}=true`;

/**
 * A hold for each Service and each node that it keeps, because the owner must release them all. A node that the plan
 * leaves in use also counts if a pod on it may move only among the Service's nodes, and nothing else explains it.
 * @param held the nodes that have a hold already
 */
export function entryHolds(
  snapshot: Snapshot,
  { options, placement }: Plan,
  held: ReadonlySet<Node>,
  couldSave: ReturnType<typeof savingTest>,
): { cause: string; node: Node; daemon: string }[] {
  const noted = needsOf(snapshot, 'service');
  if (noted.length === 0) return [];
  const retained = retentions(snapshot, options);
  const inUse = new Set(placement.flatMap(({ nodes }) => Object.keys(nodes)));
  const named = new Set(noted.flatMap(({ nodes }) => nodes));
  const concerned = snapshot.nodes.filter(({ name }) => named.has(name));
  const kept = concerned.filter(({ name }) => retained.get(name)?.cause === CAUSE);
  const hosts = concerned.filter(
    (node) => inUse.has(node.name) && !retained.has(node.name) && !held.has(node),
  );
  const others = [...held].filter((node) => !kept.includes(node));
  const nodes = hosts.length > 0 && couldSave([...kept, ...hosts], others) ? [...kept, ...hosts] : kept;
  return noted.flatMap(({ subject: daemon, nodes: names }) =>
    nodes.flatMap((node) => (names.includes(node.name) ? { cause: CAUSE, node, daemon } : [])),
  );
}

/** The workloads that a run cannot restart because of their Service, since the scheduler would choose their nodes. */
export function unsteeredWorkloads(snapshot: Snapshot): Set<string> {
  const unsupported = new Set(snapshot.defaults?.unsupported?.map(({ workload }) => refKey(workload)));
  return new Set(
    snapshot.workloads
      .filter(
        (each) =>
          each.mode === 'recreate' &&
          unsupported.has(workloadKey(each)) &&
          unreachedNodes(snapshot, each).length > 0,
      )
      .map(workloadKey),
  );
}

/** @param subjects those of the blocker `ingress-nodes` */
export function entryRemedy(snapshot: Snapshot, subjects: readonly string[]): string {
  const needs = needsOf(snapshot, 'service', 'egress', 'ingress').filter(({ subject }) =>
    subjects.includes(subject),
  );
  const remedies = needs.map(({ kind, label }) => {
    if (kind === 'egress')
      return `if no EgressIP needs the nodes with the label ${label}, annotate them ${RELEASE}`;
    if (kind === 'ingress') return `annotate a spare node, or the DaemonSet, ${RELEASE}`;
    if (label?.startsWith(UNREAD_LABEL)) return `give Restow permission to ${label}`;
    if (ANNOUNCER_NAMES.includes(`${label}`))
      return `run ${label} on more nodes, or annotate the Service ${RELEASE}`;
    return label === 'externalIPs'
      ? `take a node's address out of externalIPs, or annotate the Service ${RELEASE}`
      : `if the load balancer ignores the node label ${label}, annotate the Service ${RELEASE}`;
  });
  return [...new Set(remedies)].join('; ');
}
