import { tryDrain } from '../advice/drain-trial.ts';
import { LIMITS } from '../limits.ts';
import { isStated } from '../options/goals.ts';
import type { Options } from '../options.ts';
import { ownerKey } from '../replicas/owners.ts';
import {
  bordersOf,
  crossingWarnings,
  isLocalBorder,
  isRegionBorder,
  localMark,
  withCrossings,
  withEntriesPreferred,
  withoutBorders,
  withoutRegionBorders,
  withoutSomeBorders,
} from '../scheduling/borders.ts';
import { refKey, type Snapshot, workloadKey } from '../snapshot.ts';

/** Only a plan for these goals is ever made across a border. */
export function mayCrossBorders({
  drain,
  evacuate,
  target,
}: Pick<Options, 'drain' | 'evacuate' | 'target'>): boolean {
  return Boolean(isStated('drain', drain) || evacuate || target);
}

/**
 * Lifts the borders of the node-local Services whose callers are all known. The rule replica-load then keeps those callers
 * served. It does not cover a DaemonSet, so the callers of one keep their border.
 */
function withKnownCallers(snapshot: Snapshot): Snapshot {
  const { calls = [], workloads, externals = [], facts } = snapshot;
  if (calls.length === 0 || !workloads.some((each) => bordersOf(each).some(isLocalBorder))) return snapshot;
  const ownerOf = (ref: string): string => ownerKey(refKey(ref));
  const partly = new Set(facts?.partlyCalled?.map(ownerOf));
  const daemons = new Set(externals.map(({ name }) => refKey(name)));
  const known = calls.filter(({ to }) => !partly.has(ownerOf(to)));
  const marks = new Set(known.map(({ to }) => localMark(ownerOf(to))));
  const kept = Map.groupBy(
    known.filter(({ to }) => daemons.has(refKey(to))),
    ({ from }) => ownerOf(from),
  );
  return {
    ...snapshot,
    workloads: workloads.map((each) => {
      const needed = kept.get(ownerOf(workloadKey(each)))?.map(({ to }) => localMark(ownerOf(to))) ?? [];
      return withoutSomeBorders(each, ({ values = [] }) =>
        values.some((value) => marks.has(value) && !needed.includes(value)),
      );
    }),
  };
}

/** Lifts the borders that a target crosses, and those of the workloads that a drain cannot place on their own side. */
export function withOpenBorders(given: Snapshot, options: Options): Snapshot {
  const snapshot = withKnownCallers(given);
  const { drain, evacuate, target } = options;
  const bound = new Set(snapshot.workloads.filter((each) => bordersOf(each).length > 0).map(workloadKey));
  if (bound.size === 0) return snapshot;
  if (target) {
    const moves = target.flatMap(({ workload, nodes }) =>
      Object.keys(nodes).map((to) => ({ workload: refKey(workload), to })),
    );
    return withCrossings(snapshot, [{ moves }]);
  }
  if (!drain && !evacuate) return snapshot;
  const { unplaced, violations } = tryDrain(snapshot, options);
  const stranded = [
    ...unplaced.map(({ workload }) => workload),
    ...violations.map(({ subject }) => subject.split(' ')[0]),
  ];
  const keys = new Set(stranded.filter((key) => bound.has(key)));
  if (keys.size === 0) return snapshot;
  // Another region is tried first, because beyond the other borders a pod may not work at all.
  const regional = new Set(
    snapshot.workloads.filter((each) => bordersOf(each).some(isRegionBorder)).map(workloadKey),
  ).intersection(keys);
  const [lifted, warnings] =
    regional.size > 0
      ? [withoutRegionBorders(snapshot, regional), crossingWarnings(snapshot, regional, isRegionBorder)]
      : [withoutBorders(withEntriesPreferred(snapshot, keys), keys), crossingWarnings(snapshot, keys)];
  const opened = {
    ...lifted,
    warnings: [...warnings, ...(snapshot.warnings ?? [])].slice(0, LIMITS.warnings),
  };
  // A request may be read again, and must not change then.
  return withOpenBorders(opened, options);
}
