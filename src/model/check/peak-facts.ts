import { maxBigint } from '../decimal.ts';
import { peakedResources, peakOf } from '../replicas/peaks.ts';
import { replicasOf } from '../replicas/replicas.ts';
import type { Node, Snapshot, Workload } from '../snapshot.ts';
import type { Counted } from './facts.ts';
import { allocatableOf, amounts, type Requests, transience } from './requests.ts';

/** The larger of peak and request, for each resource that has an observed peak. */
export interface PeakFacts extends Counted {
  /** In the resource's own unit, undefined when there is no limit, [node * resources + resource]. */
  readonly allocatable: readonly (bigint | undefined)[];
  /** A replica's amounts until it moves. */
  findRunning(workload: number, replica: string): Requests | undefined;
}

/** @param nodes, workloads sorted by name */
export function peakFacts(
  nodes: readonly Node[],
  workloads: readonly Workload[],
  rules: Pick<Snapshot, 'resources'>,
): PeakFacts {
  const resources = peakedResources(workloads);
  const nodeIndex = new Map(nodes.map(({ name }, index) => [name, index]));
  const use = new Array<bigint>(nodes.length * resources.length).fill(0n);
  const facts = resources.length === 0 ? [] : workloads.map((workload) => copiesOf(workload, resources));
  for (const { running, hosts } of facts) {
    for (const [replica, counted] of running) {
      const node = nodeIndex.get(hosts.get(replica) as string) as number;
      for (const { resource, units } of counted) use[node * resources.length + resource] += units;
    }
  }
  return {
    workloads: workloads.map((_, w) => ({ requests: facts[w]?.arriving ?? [] })),
    resources,
    transient: transience(rules, resources),
    allocatable: nodes.flatMap((node) => allocatableOf(node.allocatable, resources)),
    use,
    findRunning: (workload, replica) => facts[workload]?.running.get(replica),
  };
}

/**
 * The amounts of each running replica, and of an arriving one. A replacement may take over the load of any
 * replica, so it gets the highest peak.
 */
function copiesOf(workload: Workload, resources: readonly string[]) {
  const highest = resources.map(() => 0n);
  const running = new Map<string, Requests>();
  const hosts = new Map<string, string>();
  for (const { name, node, variant = {} } of replicasOf(workload)) {
    const peaks = resources.map((resource) => peakOf(workload, variant, resource));
    for (const [resource, peak] of peaks.entries()) highest[resource] = maxBigint(highest[resource], peak);
    running.set(name, countedOf(variant.requests ?? workload.requests, peaks, resources));
    hosts.set(name, node);
  }
  return { running, hosts, arriving: countedOf(workload.requests, highest, resources) };
}

function countedOf(
  requests: Workload['requests'],
  peaks: readonly bigint[],
  resources: readonly string[],
): Requests {
  const requested = amounts(requests);
  return resources
    .map((name, resource) => ({ resource, units: maxBigint(requested.get(name) ?? 0n, peaks[resource]) }))
    .filter(({ units }) => units > 0n);
}
