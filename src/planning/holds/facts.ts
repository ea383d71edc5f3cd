/** A snapshot's affinities include derived terms, and its nodes lack most labels. Patches need both as the cluster has them. */

import { recordAt } from '../../input/record.ts';
import type { ClusterNode } from '../../kubernetes/objects/node.ts';
import { workloadsByOwner } from '../../model/replicas/owners.ts';
import { type HoldFacts, PodTemplate } from '../../model/snapshot/cluster-facts.ts';
import { INSTANCE_LABELS } from '../../model/snapshot/instances.ts';
import { countReplicas } from '../../model/snapshot/placement.ts';
import { type Snapshot, type Workload, workloadKey } from '../../model/snapshot.ts';
import type { ObjectIndex } from '../object-index.ts';

/** Only a request with the option needs these facts. */
export function holdingFacts(
  { workloads }: Snapshot,
  index: ObjectIndex,
  nodes: readonly ClusterNode[],
  { holdLocations }: { holdLocations?: boolean | undefined },
): { holding?: HoldFacts } {
  if (!holdLocations) return {};
  const byKey = new Map(
    index
      .all('Deployment')
      .map((each) => [`${each.metadata?.namespace ?? 'default'}/${each.metadata?.name}`, each]),
  );
  // A workload whose pods are all pending has no replica that leads to its owner.
  const owned = Map.groupBy(workloads, (workload) =>
    countReplicas(workload) > 0 ? index.ancestry(workload, true)[2] : byKey.get(workloadKey(workload)),
  );
  const templates = index.all('Deployment').flatMap((deployment) => {
    // The parts of a Deployment that is rolling out may end in different locations, which one patch cannot hold.
    const [workload, other] = owned.get(deployment) ?? [];
    return workload && !other ? templateOf(deployment, workload) : [];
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

/** Empty if the Deployment's node affinity is not valid. */
export function templateOf(deployment: unknown, workload: Workload): HoldFacts['templates'] {
  const { nodeAffinity } = recordAt(deployment, 'spec', 'template', 'spec', 'affinity');
  const { data } = PodTemplate.safeParse({
    workload: workloadKey(workload),
    deployment: recordAt(deployment, 'metadata')['name'],
    ...(nodeAffinity ? { nodeAffinity } : {}),
  });
  return data ? [data] : [];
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
