/** The holds that a plan states, and those that pod templates already have. */
import type { HeldWorkload } from '../../plan/holds.ts';
import { termsWithoutHold } from '../../scheduling/hold-terms.ts';
import { holdIn } from '../../scheduling/holds.ts';
import type { IndexedSnapshot } from '../indexed-snapshot.ts';
import type { Locations } from './areas.ts';

export interface Hold extends Pick<HeldWorkload, 'strength' | 'room'> {
  readonly locations: Locations;
}

/** By workload. */
export type Holds = ReadonlyMap<number, Hold>;

/** Leaves out unknown workloads and locations. */
export function statedHolds(indexed: IndexedSnapshot, stated: readonly HeldWorkload[] = []): Holds {
  const numbers = new Map(indexed.network.names?.map((name, location) => [name, location]));
  return new Map(
    stated.flatMap(({ workload, locations, ...rest }) => {
      const w = indexed.findWorkload(workload);
      const known = new Set(locations.flatMap((name) => numbers.get(name) ?? []));
      return w === undefined ? [] : [[w, { ...rest, locations: known }]];
    }),
  );
}

/** The locations that the scheduler cannot leave. Undefined without a required hold. */
export function boundTo(holds: Holds, workload: number): Locations | undefined {
  const hold = holds.get(workload);
  return hold?.strength === 'required' ? hold.locations : undefined;
}

/** The cluster as the scheduler's filters see it: without preferred holds, and without those that a plan replaces. */
export function withoutEarlierHolds(
  indexed: IndexedSnapshot,
  isReplaced: (workload: number) => boolean = () => false,
): IndexedSnapshot {
  const { nodes, workloads, network } = indexed;
  if (!workloads.some(({ nodeTerms }) => holdIn(nodeTerms))) return { ...indexed, isPatched: true };
  const ownTerms = termsWithoutHold(
    nodes.map(({ labels }, node) => ({ labels, location: network.names?.[network.of[node]] })),
  );
  return {
    ...indexed,
    isPatched: true,
    workloads: workloads.map((facts, w) => {
      const hold = holdIn(facts.nodeTerms);
      return hold === 'preferred' || (hold && isReplaced(w))
        ? { ...facts, nodeTerms: ownTerms(facts.nodeTerms) }
        : facts;
    }),
  };
}
