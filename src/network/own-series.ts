/** Tells a cluster's own series from those of other clusters in the same store, by its nodes and pods. */
import { byName } from '../model/snapshot/placement.ts';

type Labels = Readonly<Record<string, string>>;

export interface ClusterNames {
  /** The names and addresses of its nodes. */
  readonly nodes: ReadonlySet<string>;
  /** As `namespace/name`. */
  readonly pods: ReadonlySet<string>;
}

export interface OwnSeries {
  /** PromQL matchers that leave out the other clusters. */
  readonly matchers: readonly string[];
  /** The nodes of another cluster that no label tells apart. */
  readonly mixedNodes: readonly string[];
  /** Whether a pod matches twice, as in a pair of servers, or in two clusters with the same names of nodes. */
  readonly hasTwins: boolean;
}

/** The labels by which scrape configurations name a container's node. */
const NODE_LABELS = ['node', 'kubernetes_io_hostname', 'nodename', 'k8s_node_name', 'instance'];
/** These differ between the series of one cluster, even if a small sample has only one value. */
const OF_ONE_SERIES = new Set([...NODE_LABELS, '__name__', 'namespace', 'pod', 'uid']);
const LABEL_NAME = /^[a-zA-Z_]\w*$/;

/** @param series cAdvisor's, with all their labels @returns undefined if none of them is the cluster's */
export function ownSeries(series: readonly Labels[], cluster: ClusterNames): OwnSeries | undefined {
  const isOnOwnNode = (labels: Labels): boolean =>
    NODE_LABELS.some((name) => cluster.nodes.has(labels[name]?.replace(/:\d+$/, '')));
  const isOwnPod = (labels: Labels): boolean => cluster.pods.has(podOf(labels));
  // Two clusters may share the names of some nodes, or of some pods, so a series that matches in both says most.
  const own = [
    series.filter((labels) => isOnOwnNode(labels) && isOwnPod(labels)),
    series.filter(isOwnPod),
    series.filter(isOnOwnNode),
  ].find((some) => some.length > 0);
  if (!own) return undefined;
  const known = new Set(own);
  const others = series.filter((labels) => !known.has(labels));
  const names = constantLabels(own, others);
  const differs = (labels: Labels, name: string): boolean =>
    Boolean(labels[name]) && labels[name] !== own[0][name];
  // Negative matchers keep the series of other exporters, which lack the labels that only cAdvisor's have.
  const matchers = names.flatMap((name) => {
    const values = new Set(others.flatMap((labels) => (differs(labels, name) ? labels[name] : [])));
    return [...values].sort(byName).map((value) => `${name}!=${JSON.stringify(value)}`);
  });
  const ownNodes = new Set(own.map(nodeOf));
  const mixedAmong = (some: readonly Labels[]): string[] => {
    const nodes = Map.groupBy(
      some.filter((labels) => !isOnOwnNode(labels) && !ownNodes.has(nodeOf(labels))),
      nodeOf,
    );
    return mayBeNewNodes([...nodes.values()], own, cluster) ? [] : [...nodes.keys()].sort(byName);
  };
  const left = others.filter((labels) => !names.some((name) => differs(labels, name)));
  // The series of a hub may have no label of their own.
  const lacking =
    mixedAmong(left).length > 0 &&
    names.find((name) => own[0][name] && mixedAmong(left.filter((labels) => labels[name])).length === 0);
  return {
    matchers: lacking ? [...matchers, `${lacking}!=""`] : matchers,
    mixedNodes: lacking ? [] : mixedAmong(left),
    hasTwins: new Set(own.map(podOf)).size < own.length,
  };
}

function podOf({ namespace, pod }: Labels): string {
  return `${namespace}/${pod}`;
}

function nodeOf(labels: Labels): string {
  return NODE_LABELS.map((name) => labels[name]).find(Boolean) ?? '';
}

/** The labels that have one value in all own series, or none. The shortest come first, because copied labels of nodes are long. */
function constantLabels(own: readonly Labels[], others: readonly Labels[]): string[] {
  return [...new Set([...own, ...others].flatMap(Object.keys)).difference(OF_ONE_SERIES)]
    .filter((name) => LABEL_NAME.test(name) && own.every((labels) => labels[name] === own[0][name]))
    .sort((a, b) => a.length - b.length || byName(a, b));
}

/**
 * Whether unknown nodes may have joined the cluster since it was read. They are then at most as many as the known ones, run no
 * second copy of a pod, and each runs a pod of a known ReplicaSet or DaemonSet, or none that could be mixed up.
 */
function mayBeNewNodes(nodes: readonly Labels[][], own: readonly Labels[], { pods }: ClusterNames): boolean {
  const stemOf = (pod: string): string => pod.replace(/-[^-/]*$/, '');
  const running = new Set(own.map(podOf));
  const stems = new Set(pods.values().map(stemOf));
  const owners = stems.union(new Set(stems.values().map(stemOf)));
  const isLikeOwn = (names: readonly string[]): boolean =>
    !names.some((pod) => running.has(pod)) &&
    (names.some((pod) => stems.has(stemOf(pod))) || !names.some((pod) => owners.has(stemOf(stemOf(pod)))));
  const ownNodes = new Set(own.map(nodeOf)).size;
  return nodes.length <= ownNodes && nodes.every((some) => isLikeOwn(some.map(podOf)));
}
