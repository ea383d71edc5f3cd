/** Whether a plan outlasts the next rollouts: its warnings about that, and with `holdLocations` its field `holds`. */
import type { HeldWorkload, PlanHolds } from '../../plan/holds.ts';
import type { Warning } from '../../plan.ts';
import { byName } from '../../replicas/placement.ts';
import type { Difference } from '../differences.ts';
import type { AfterPlan } from './after-plan.ts';
import { chooseHolds } from './choose.ts';
import { statedHolds } from './stated.ts';
import { driftWarnings, holdWarnings } from './warnings.ts';

export interface Lasting {
  readonly holds?: PlanHolds;
  readonly warnings: Warning[];
}

export function lastingOf(after: AfterPlan, holdLocations = false): Lasting {
  const { workloads, network } = after.indexed;
  const free = after.exposure(new Map());
  if (!holdLocations) return { warnings: driftWarnings(after, free) };
  const { holds, left } = chooseHolds(after, free);
  const keysOf = (some: readonly number[]): string[] => some.map((w) => workloads[w].key);
  return {
    holds: {
      workloads: Array.from(holds, ([w, { locations, ...rest }]) => ({
        workload: workloads[w].key,
        locations: Array.from(locations, (location) => network.names?.[location] ?? '').sort(byName),
        ...rest,
      })),
      unprotected: left.limits.map((limit) => ({
        workloads: keysOf(limit.workloads),
        loose: keysOf(limit.loose),
      })),
    },
    warnings: holdWarnings(after, holds, left),
  };
}

const ROOM_RANKS = { none: 0, tight: 1, lasting: 2, autoscaled: 3 };

/** Part of rule claims. A plan may choose any holds, but they must contain its replicas and give what it says. */
export function holdDifferences(after: AfterPlan, stated: PlanHolds): Difference[] {
  const { indexed, drift } = after;
  const holds = statedHolds(indexed, stated.workloads);
  const faultOf = ({
    workload,
    strength,
    room,
  }: HeldWorkload): [field: string, message: string] | undefined => {
    const w = indexed.findWorkload(workload) ?? -1;
    const { locations } = holds.get(w) ?? {};
    if (!locations || !after.mayHold(w)) return ['workload', 'must be a workload that can be held'];
    if (!locations.isSupersetOf(drift.planned(w)))
      return ['locations', `must include every location of ${workload}`];
    const found = after.room().of(w, locations);
    if (ROOM_RANKS[room] > ROOM_RANKS[found]) return ['room', `must be at most ${found}`];
    return strength === 'required' && ROOM_RANKS[room] < ROOM_RANKS.lasting
      ? ['strength', 'must be preferred without lasting room']
      : undefined;
  };
  const named = new Set(stated.unprotected.map(({ workloads }) => workloads.join(' -> ')));
  return [
    ...stated.workloads.flatMap((hold, i) => {
      const fault = faultOf(hold);
      return fault ? { pointer: `/holds/workloads/${i}/${fault[0]}`, message: fault[1] } : [];
    }),
    ...after
      .exposure(holds)
      .limits.map(({ workloads }) => workloads.map((w) => indexed.workloads[w].key).join(' -> '))
      .filter((limit) => !named.has(limit))
      .map((limit) => ({ pointer: '/holds/unprotected', message: `must list ${limit}` })),
  ];
}
