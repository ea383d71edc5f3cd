/**
 * The scheduler's filters that look beyond one node: pod affinity, spread constraints and the zones of volumes. They
 * decide whether a Pending pod needs a cordoned node, so whatever is unknown counts as a fit.
 */
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from 'kubernetes-types/core/v1';
import type { ClusterPod } from '../../../src/kubernetes/pods/pod.ts';
import { matches } from '../../../src/kubernetes/scheduling/label-selector.ts';
import type { PodSpread } from '../../../src/kubernetes/scheduling/pod-spread.ts';
import type { PodTerm } from '../../../src/kubernetes/scheduling/pod-terms.ts';
import type { NodeSelectorTerm } from '../../../src/model/scheduling/node-scheduling.ts';
import { matchesAnyTerm, mismatchOf } from '../../../src/model/scheduling/node-selection.ts';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Collected } from '../../cluster/collect.ts';
import type { Kube } from '../../cluster/kube.ts';
import { listAll, objectPath } from '../../cluster/resources.ts';
import { nodeOf, podsOf } from './node-fit.ts';

export interface Surroundings {
  readonly nodes: readonly Node[];
  /** At least those of the Pending pods' namespaces. */
  readonly pods: readonly Pod[];
  readonly claims: readonly PersistentVolumeClaim[];
  readonly volumes: readonly PersistentVolume[];
}

export function surroundingsIn(collected: Collected): Surroundings {
  return {
    nodes: collected.all('Node'),
    pods: collected.all('Pod'),
    claims: collected.all('PersistentVolumeClaim'),
    volumes: collected.all('PersistentVolume'),
  };
}

/** Reads only what the pods' own rules need, because a sweeper asks every few seconds. It may not read volumes. */
export async function readSurroundings(kube: Kube, pending: Iterable<Pod>): Promise<Surroundings> {
  const all = [...pending].flatMap(podsOf);
  const ruled = all.filter(
    ({ affinity, antiAffinity, spread }) => affinity.length + antiAffinity.length + spread.length > 0,
  );
  const pods: Pod[][] = [];
  for (const namespace of new Set(ruled.map((pod) => pod.namespace)))
    pods.push(await listAll(kube, 'Pod', `metadata.namespace=${namespace}`));
  const find = async <T>(paths: readonly string[]): Promise<T[]> =>
    (await Promise.all(paths.map((path) => kube.get<T>(path).catch(throwUnless(403, 404))))).flatMap(
      (each) => each ?? [],
    );
  const claims = await find<PersistentVolumeClaim>(
    all.flatMap((pod) =>
      claimNames(pod).map((name) => objectPath('PersistentVolumeClaim', pod.namespace, name)),
    ),
  );
  const volumes = await find<PersistentVolume>(
    claims.flatMap(({ spec }) =>
      spec?.volumeName ? objectPath('PersistentVolume', '', spec.volumeName) : [],
    ),
  );
  return { nodes: ruled.length > 0 ? await listAll(kube, 'Node') : [], pods: pods.flat(), claims, volumes };
}

export function fitsDomains(pending: Pod, node: Node, around: Surroundings): boolean {
  const [pod] = podsOf(pending);
  const labels = new Map(around.nodes.map(({ metadata }) => [metadata?.name, metadata?.labels]));
  const others = around.pods
    .filter(
      ({ metadata, spec }) =>
        metadata?.namespace === pod.namespace && spec?.nodeName && !metadata.deletionTimestamp,
    )
    .flatMap(podsOf);
  const selects = ({ selector, namespaces }: PodTerm, each: ClusterPod): boolean =>
    namespaces.has(each.namespace) && matches(selector, each.labels);
  const isNear = ({ topologyKey }: PodTerm, { nodeName }: ClusterPod): boolean => {
    const domain = node.metadata?.labels?.[topologyKey];
    return domain !== undefined && labels.get(nodeName)?.[topologyKey] === domain;
  };
  const hasMatch = (term: PodTerm): boolean =>
    others.some((each) => isNear(term, each) && selects(term, each));
  const isLocal = ({ namespaces, namespaceSelector }: PodTerm): boolean =>
    namespaceSelector === undefined && namespaces.size === 1 && namespaces.has(pod.namespace);
  // The first pod of a group that attracts itself may start anywhere.
  const isFirst = (term: PodTerm): boolean =>
    selects(term, pod) && !others.some((each) => selects(term, each));
  return (
    !pod.antiAffinity.some(hasMatch) &&
    !others.some((each) => each.antiAffinity.some((term) => isNear(term, each) && selects(term, pod))) &&
    pod.affinity.filter(isLocal).every((term) => hasMatch(term) || isFirst(term)) &&
    pod.spread.every((spread) => keepsSkew(spread, pod, node, around.nodes, others)) &&
    reachesVolumes(pod, node, around)
  );
}

function keepsSkew(
  { topologyKey, selector, maxSkew, minDomains = 1, nodeAffinityPolicy, nodeTaintsPolicy }: PodSpread,
  pod: ClusterPod,
  node: Node,
  nodes: readonly Node[],
  others: readonly ClusterPod[],
): boolean {
  const own = node.metadata?.labels?.[topologyKey];
  if (own === undefined) return false;
  // The domains would then depend on the cordons that are in question.
  if (nodeTaintsPolicy === 'Honor') return true;
  const domains = new Map(
    nodes
      .map(nodeOf)
      .filter((each) => pod.spread.every((spread) => each.labels.has(spread.topologyKey)))
      .filter((each) => nodeAffinityPolicy === 'Ignore' || !mismatchOf(pod.demands, { ...each, taints: [] }))
      .map(({ name, labels }) => [name, labels.get(topologyKey)]),
  );
  const counted = Map.groupBy(
    others.filter(({ labels }) => matches(selector, labels)),
    ({ nodeName = '' }) => domains.get(nodeName),
  );
  const counts = [...new Set(domains.values())].map((domain) => counted.get(domain)?.length ?? 0);
  const least = counts.length < minDomains ? 0 : Math.min(...counts);
  return (counted.get(own)?.length ?? 0) + Number(matches(selector, pod.labels)) - least <= maxSkew;
}

function reachesVolumes(pod: ClusterPod, node: Node, { claims, volumes }: Surroundings): boolean {
  return claimNames(pod).every((name) => {
    const claim = claims.find(
      ({ metadata }) => metadata?.namespace === pod.namespace && metadata.name === name,
    );
    const volume = volumes.find(({ metadata }) => metadata?.name === claim?.spec?.volumeName);
    const terms = volume?.spec?.nodeAffinity?.required?.nodeSelectorTerms as NodeSelectorTerm[] | undefined;
    return terms === undefined || matchesAnyTerm(terms, nodeOf(node));
  });
}

function claimNames({ volumes }: ClusterPod): string[] {
  return volumes.flatMap((use) => (use.kind === 'claim' ? use.claim : []));
}
