/** Gives the workloads of a later snapshot the peaks and sizes that a plan has recorded. */
import type { WorkloadFacts } from '../model/plan/rules.ts';
import { resourceUnits } from '../model/quantity.ts';
import { ownerKey } from '../model/replicas/owners.ts';
import { type PlacedReplica, type Workload, workloadKey } from '../model/snapshot.ts';

type Measured = NonNullable<WorkloadFacts['replicas']>[number];

export function withWorkloadFacts(workloads: Workload[], facts: readonly WorkloadFacts[]): Workload[] {
  if (facts.length === 0) return workloads;
  const byOwner = Map.groupBy(facts, ({ workload }) => ownerKey(workload));
  return workloads.map((each) => {
    const key = workloadKey(each);
    const parts = byOwner.get(ownerKey(key));
    if (!parts) return each;
    const { peak, maxReplicas } = parts.find(({ workload }) => workload === key) ?? { peak: parts[0].peak };
    const measured = parts.flatMap(({ replicas = [] }) => replicas);
    return {
      ...(peak && { peak }),
      ...each,
      ...(maxReplicas !== undefined && { maxReplicas }),
      ...(Array.isArray(each.replicas) && { replicas: withPeaks(each.replicas, measured) }),
    };
  });
}

/** A pod has its own peak, or that of the pod which it replaced on its node. Any other gets the highest, as a moved one does. A newer peak counts where it is higher. */
function withPeaks(replicas: PlacedReplica[], measured: readonly Measured[]): PlacedReplica[] {
  if (measured.length === 0) return replicas;
  const keyOf = ({ name, node }: Measured): string => `${node} ${name}`;
  const running = new Set(replicas.map(keyOf));
  const known = new Map(measured.map((each) => [keyOf(each), each]));
  const gone = Map.groupBy(
    measured.filter((each) => !running.has(keyOf(each))),
    ({ node }) => node,
  );
  const highest = { peak: highestOf(measured) };
  return replicas.map((replica) => {
    const { peak } = known.get(keyOf(replica)) ?? gone.get(replica.node)?.shift() ?? highest;
    return peak ? { ...replica, peak: highestOf([{ peak }, replica]) } : replica;
  });
}

function highestOf(all: readonly Pick<Measured, 'peak'>[]): NonNullable<Measured['peak']> {
  const ascending = all
    .flatMap(({ peak = {} }) => Object.entries(peak))
    .map(([resource, amount]) => ({ resource, amount, units: resourceUnits(resource, amount) }))
    .sort((a, b) => Number(a.units - b.units));
  return Object.fromEntries(ascending.map(({ resource, amount }) => [resource, amount]));
}
