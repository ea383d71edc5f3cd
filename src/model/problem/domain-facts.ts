import type { Cluster } from '../places/tree.ts';
import { PodIndex } from '../scheduling/pod-index.ts';
import { labelled, type PodSelector, type podDemands } from '../scheduling/pod-selection.ts';
import type { Node } from '../snapshot.ts';
import type { Groups, RunningWorkload } from './groups.ts';
import { Topologies } from './topologies.ts';

/** The input of the domain rules. Workloads are indices of those with replicas. */
export interface DomainFacts {
  readonly nodes: readonly Node[];
  readonly running: readonly RunningWorkload[];
  readonly groups: Groups;
  /** 1 where replicas move by recreate, [workload]. */
  readonly recreate: Uint8Array;
  /** Required affinity and spread terms, [workload]. */
  readonly demands: readonly ReturnType<typeof podDemands>[];
  readonly namespaces: readonly string[];
  readonly topologies: Topologies;
  /** The matching workloads, sorted. Equal selectors give the same array. */
  select(selector: PodSelector): readonly number[];
  /** Filters workloads to those with a movable replica. */
  movable(workloads: readonly number[]): number[];
}

export function domainFacts(
  snapshot: Cluster<Node>,
  running: readonly RunningWorkload[],
  groups: Groups,
  recreate: Uint8Array,
  demands: DomainFacts['demands'],
): DomainFacts {
  const pods = running.map(({ workload }) => labelled(workload));
  let index: PodIndex | undefined;
  const selected = new Map<string, readonly number[]>();
  const mayMove = new Uint8Array(running.length);
  for (const [group, workload] of groups.groupWorkload.entries())
    if (groups.groupMovable[group]) mayMove[workload] = 1;
  return {
    nodes: snapshot.nodes,
    running,
    groups,
    recreate,
    demands,
    namespaces: pods.map(({ namespace }) => namespace),
    topologies: new Topologies(snapshot),
    select: (selector) => {
      index ??= new PodIndex(pods);
      const list = selected.get(selector.key) ?? index.matching(selector);
      selected.set(selector.key, list);
      return list;
    },
    movable: (workloads) => workloads.filter((w) => mayMove[w]),
  };
}
