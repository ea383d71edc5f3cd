/**
 * A Service with `internalTrafficPolicy: Local` answers only callers on the nodes of its pods. Any pod there may be a
 * caller, so borders keep those pods on such nodes, and the Service's own pods in place.
 */
import { type JsonRecord, recordAt } from '../../input/record.ts';
import { servicesByPod } from '../../input/service-selectors.ts';
import { localBorder } from '../../model/scheduling/borders.ts';
import { meets, mismatchOf } from '../../model/scheduling/node-selection.ts';
import { HOSTNAME } from '../../model/scheduling/pod-selection.ts';
import type { NodeSelectorRequirement, NodeSelectorTerm } from '../../model/snapshot/node-scheduling.ts';
import type { Dump } from '../input/dump.ts';
import type { ClusterNode } from '../objects/node.ts';
import type { NodeDemands } from '../objects/node-demands.ts';
import type { Owner } from '../objects/owners.ts';
import type { ClusterPod } from '../objects/pod.ts';
import { daemonTemplate } from './balancers.ts';
import { withValues } from './entry-nodes.ts';

const OS = /^(beta\.)?kubernetes\.io\/os$/;

/** The pods of one owner behind node-local Services. */
interface Callee {
  /** The owner, as `namespace/name`. */
  readonly key: string;
  readonly pods: ReadonlySet<ClusterPod>;
  /** The nodes on which a caller gets an answer. */
  readonly served: ReadonlySet<string>;
  /** The terms of its DaemonSet, which also hold for new nodes. Undefined where only today's nodes count. */
  readonly requirements: readonly NodeSelectorRequirement[] | undefined;
}

export class LocalServices {
  readonly #nodes: readonly ClusterNode[];
  readonly #callees: readonly Callee[];
  /** The pods that also take the borders of their owner's other pods, with the nodes of all of them. */
  readonly #sharedHosts: ReadonlyMap<ClusterPod, readonly string[]>;

  constructor(
    services: readonly JsonRecord[],
    nodes: readonly ClusterNode[],
    owners: ReadonlyMap<ClusterPod, Owner>,
    dump: Dump,
  ) {
    const local = services.filter(isNodeLocal);
    const servicesOf = servicesByPod(local);
    const behind = [...(local.length > 0 ? owners.keys() : [])].filter(
      (pod) => pod.nodeName && !pod.isTerminating && servicesOf(pod.object.claimed.raw).length > 0,
    );
    const byOwner = Map.groupBy(behind, (pod) => `${pod.namespace}/${owners.get(pod)?.name}`);
    this.#nodes = nodes;
    this.#callees = Array.from(byOwner, ([key, pods]): Callee => {
      const hosts = new Set(pods.flatMap(({ nodeName }) => nodeName ?? []));
      const isDaemon = owners.get(pods[0])?.isDaemon === true;
      const template = isDaemon ? daemonTemplate(pods[0], dump) : undefined;
      // A node that suits the template lacks its pod only for a moment, as in a rollout.
      const served = nodes.filter((node) => hosts.has(node.name) || (template && suits(template, node)));
      const isEverywhere = isDaemon && served.length === nodes.length;
      return {
        key,
        pods: new Set(pods),
        served: new Set(served.map(({ name }) => name)),
        requirements: template ? requirementsOf(template, served, nodes) : isEverywhere ? [] : undefined,
      };
    });
    this.#sharedHosts = sharedHosts(this.#callees, nodes, owners);
  }

  termsFor(pod: ClusterPod, demands: NodeDemands): NodeSelectorTerm[] | undefined {
    const hosts = this.#sharedHosts.get(pod) ?? [pod.nodeName ?? ''];
    const matchExpressions = this.#callees
      .filter(({ served }) => hosts.some((name) => served.has(name)))
      .flatMap((callee) => this.#limitsOf(callee, pod, demands).map((each) => localBorder(each, callee.key)));
    return matchExpressions.length > 0 ? [{ matchExpressions }] : undefined;
  }

  #limitsOf(
    { pods, served, requirements }: Callee,
    pod: ClusterPod,
    demands: NodeDemands,
  ): NodeSelectorRequirement[] {
    if (pods.has(pod)) return [{ key: HOSTNAME, operator: 'In', values: [] }];
    // A cordoned node takes no pod anyway.
    const open = this.#nodes.filter(
      (node) => !served.has(node.name) && !node.unschedulable && suits(demands, node),
    );
    // A taint may keep the daemon off a node that meets its terms, and off new nodes like it.
    if (!requirements || open.some((node) => meetsAll(requirements, node)))
      return withValues(
        { key: HOSTNAME, operator: 'Exists' },
        this.#nodes.filter(({ name }) => served.has(name)),
      );
    // A new node may lack a required label.
    return requirements.filter(
      (each) => each.operator === 'In' || open.some((node) => !meetsAll([each], node)),
    );
  }
}

/**
 * Pods with different borders form different workloads, and a plan keeps only the spread of each. Where none of those
 * would span two zones or two nodes as their owner does, its pods share their borders, so that no plan gathers them.
 */
function sharedHosts(
  callees: readonly Callee[],
  nodes: readonly ClusterNode[],
  owners: ReadonlyMap<ClusterPod, Owner>,
): Map<ClusterPod, string[]> {
  if (callees.length === 0) return new Map();
  const zones = new Map(nodes.map(({ name, zone }) => [name, zone]));
  const spansZones = (hosts: readonly string[]): boolean =>
    new Set(hosts.map((name) => zones.get(name))).size > 1;
  const placed = [...owners.keys()].filter((pod) => pod.nodeName && !pod.isTerminating);
  const byOwner = Map.groupBy(placed, (pod) => owners.get(pod));
  return new Map(
    byOwner.values().flatMap((pods) => {
      const hosts = [...new Set(pods.flatMap(({ nodeName }) => nodeName ?? []))];
      const sides = Map.groupBy(hosts, (name) => callees.map(({ served }) => served.has(name)).join());
      const isZoned = spansZones(hosts);
      const keepsSpread = sides.values().some((side) => (isZoned ? spansZones(side) : side.length > 1));
      return sides.size > 1 && !keepsSpread ? pods.map((pod) => [pod, hosts] as const) : [];
    }),
  );
}

/** Clients of a headless Service choose a pod themselves. */
function isNodeLocal(service: JsonRecord): boolean {
  const { internalTrafficPolicy, clusterIP } = recordAt(service, 'spec');
  return internalTrafficPolicy === 'Local' && clusterIP !== 'None';
}

/** A run's own taints change nothing. */
function suits(demands: NodeDemands, node: ClusterNode): boolean {
  return !mismatchOf(demands, {
    ...node,
    taints: node.taints.filter(({ key }) => !key.startsWith('restow.dev/')),
  });
}

function meetsAll(requirements: readonly NodeSelectorRequirement[], { labels }: ClusterNode): boolean {
  return requirements.every((each) => meets(each, labels.get(each.key)));
}

/** Undefined if no single term of the template covers the served nodes. */
function requirementsOf(
  { nodeSelector, terms = [{}] }: NodeDemands,
  served: readonly ClusterNode[],
  nodes: readonly ClusterNode[],
): NodeSelectorRequirement[] | undefined {
  const selected = Array.from(
    nodeSelector,
    ([key, value]): NodeSelectorRequirement => ({ key, operator: 'In', values: [value] }),
  );
  const stated = terms
    .filter(({ matchFields = [] }) => matchFields.length === 0)
    .map(({ matchExpressions = [] }) => [...selected, ...matchExpressions])
    .find((term) => served.every((node) => meetsAll(term, node)));
  if (!stated || stated.some(({ operator }) => operator === 'Gt' || operator === 'Lt')) return undefined;
  // New nodes have the operating system of today's.
  const holdsAnyway = (each: NodeSelectorRequirement): boolean =>
    OS.test(each.key) && nodes.every((node) => meetsAll([each], node));
  return stated.filter((each) => !holdsAnyway(each)).flatMap((each) => withValues(each, nodes));
}
