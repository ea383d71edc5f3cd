/** A snapshot's affinities include derived terms, and its nodes lack most labels. Patches need both as the cluster has them. */
import type { ClusterNode } from '../../kubernetes/nodes/node.ts';
import { INSTANCE_LABELS } from '../../model/bill/instances.ts';
import { type HoldFacts, PodTemplate } from '../../model/cluster-facts.ts';
import { workloadsByOwner } from '../../model/replicas/owners.ts';
import { type Snapshot, workloadKey } from '../../model/snapshot.ts';
import type { ObjectIndex } from '../object-index.ts';

/** Released services refuse these facts, so only a request with the option has them. */
export function holdingFacts(
  { workloads }: Snapshot,
  index: ObjectIndex,
  nodes: readonly ClusterNode[],
  { holdLocations }: { holdLocations?: boolean | undefined },
): { holding?: HoldFacts } {
  if (!holdLocations) return {};
  const owned = Map.groupBy(workloads, (workload) => index.ancestry(workload, true)[2]);
  const templates = index.all('Deployment').flatMap((deployment) => {
    // The parts of a Deployment that is rolling out may end in different locations, which one patch cannot hold.
    const [workload, other] = owned.get(deployment) ?? [];
    if (!workload || other) return [];
    const nodeAffinity = deployment.spec?.template?.spec?.affinity?.nodeAffinity;
    const template = {
      workload: workloadKey(workload),
      deployment: deployment.metadata?.name,
      ...(nodeAffinity && { nodeAffinity }),
    };
    return PodTemplate.safeParse(template).data ?? [];
  });
  const keys = [...INSTANCE_LABELS.region, ...INSTANCE_LABELS.zone];
  const labelsOf = ({ labels }: ClusterNode): Record<string, string> =>
    Object.fromEntries(keys.flatMap((key) => (labels.has(key) ? [[key, labels.get(key) as string]] : [])));
  const sites = Array.from(Map.groupBy(nodes, (node) => JSON.stringify(labelsOf(node))).values(), (some) => ({
    labels: labelsOf(some[0]),
    nodes: some.map(({ name }) => name),
  }));
  return { holding: { templates, sites } };
}

/** Without the cluster's objects, each workload is taken for a Deployment of its name. */
export function assumedFacts({ workloads, defaults }: Snapshot): HoldFacts {
  const whole = defaults
    ? [...workloadsByOwner({ workloads }).values()].filter(({ length }) => length === 1).flat()
    : workloads;
  const templates = whole.map((each) => ({
    workload: workloadKey(each),
    deployment: each.name,
    nodeAffinity: each.affinity?.nodeAffinity,
  }));
  return { templates, sites: [] };
}
