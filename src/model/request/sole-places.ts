/** Finds the workloads for which a forced goal leaves no second place. That follows from the request, and needs no search. */

import { givingWay, keptLevels, type SpreadException, type SpreadLevel } from '../options/spread-level.ts';
import type { Options } from '../options.ts';
import { withPlaceLabels } from '../places/place-labels.ts';
import { domainsOfNodes } from '../places/tree.ts';
import { judged, refusing } from '../problem/repair.ts';
import { isLocalBorder, withoutSomeBorders } from '../scheduling/borders.ts';
import { taintsByChoice } from '../scheduling/node-selection.ts';
import { countsOf } from '../snapshot/placement.ts';
import { type Snapshot, type Workload, workloadKey } from '../snapshot.ts';
import { memoized } from '../values/memoized.ts';

/** The levels that are relaxed for a repair. Every level is relaxed for a drain. */
export const WIDE_LEVELS: readonly SpreadLevel[] = ['region', 'cloud'];

export interface ForcedGoal {
  /** The nodes to empty. */
  readonly drained: ReadonlySet<string>;
  /** Further nodes of the forced goal, which no plan can empty. They take no replica, and none has to leave them. */
  readonly blocked?: ReadonlySet<string>;
  /** The workloads of which a run has already moved replicas. */
  readonly moved?: ReadonlySet<string>;
}

/**
 * The exceptions without which a drain, or the repair of a misplaced replica, cannot succeed on any node.
 * @param cluster with the nodes that may be added
 */
export function unavoidableExceptions(
  cluster: Snapshot,
  options: Pick<Options, 'keepSpread' | 'spreadLevel' | 'spreadExceptions' | 'exclude' | 'repair'>,
  { drained, blocked, moved }: ForcedGoal,
): SpreadException[] {
  const { nodes } = withPlaceLabels(cluster);
  const facts = nodes.map(judged);
  const indexOf = new Map(nodes.map(({ name }, n) => [name, n]));
  const closed = new Set([...drained, ...(blocked ?? []), ...(options.exclude?.nodes ?? [])]);
  const open = [...nodes.keys()].filter(
    (n) => !closed.has(nodes[n].name) && !nodes[n].unschedulable && nodes[n].ready !== false,
  );
  const placesAt = memoized((level: SpreadLevel) => {
    const of = level === 'node' ? nodes.map(({ name }) => name) : domainsOfNodes(cluster, level);
    return { of, openIn: Map.groupBy(open, (n) => of[n]) };
  });
  const isMisplaced = (workload: Workload, n: number): boolean =>
    refusing(withoutSomeBorders(workload, isLocalBorder), [], {
      ...facts[n],
      taints: taintsByChoice(facts[n].taints),
    }) !== undefined;
  const hasTwoPlaces = (workload: Workload, staying: readonly number[], level: SpreadLevel): boolean => {
    const { of, openIn } = placesAt(level);
    const places = new Set(staying.map((n) => of[n]));
    for (const [place, members] of openIn) {
      if (places.size > 1) break;
      if (!places.has(place) && members.some((n) => !refusing(workload, [], facts[n]))) places.add(place);
    }
    return places.size > 1;
  };
  const levelsOf = keptLevels(options);
  return cluster.workloads.flatMap((workload) => {
    const key = workloadKey(workload);
    const hosts = Array.from(countsOf(workload).keys(), (name) => indexOf.get(name) ?? []).flat();
    const undrained = hosts.filter((n) => !drained.has(nodes[n].name));
    const staying = options.repair ? undrained.filter((n) => !isMisplaced(workload, n)) : undrained;
    const isDrained = undrained.length < hosts.length || moved?.has(key);
    if (!isDrained && staying.length === hosts.length) return [];
    const level = levelsOf(key).find(
      (each) =>
        (isDrained && !hasTwoPlaces(workload, undrained, each)) ||
        (WIDE_LEVELS.includes(each) && !hasTwoPlaces(workload, staying, each)),
    );
    return level ? givingWay(key, level) : [];
  });
}
