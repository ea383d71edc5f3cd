import { tryDrain } from '../check/drain-trial.ts';
import { LIMITS } from '../limits.ts';
import type { Options } from '../options.ts';
import {
  bordersOf,
  crossingWarnings,
  withCrossings,
  withEntriesPreferred,
  withoutBorders,
} from '../scheduling/borders.ts';
import { refKey, type Snapshot, workloadKey } from '../snapshot.ts';

/** Only a plan for these goals is ever made across a border. */
export function mayCrossBorders({
  drain,
  evacuate,
  target,
}: Pick<Options, 'drain' | 'evacuate' | 'target'>): boolean {
  return Boolean(drain?.nodes.length || evacuate || target);
}

/** Lifts the borders that a target crosses, and those of the workloads that a drain cannot place on their own side. */
export function withOpenBorders(snapshot: Snapshot, options: Options): Snapshot {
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
  const warnings = crossingWarnings(snapshot, keys);
  const opened = {
    ...withoutBorders(withEntriesPreferred(snapshot, keys), keys),
    warnings: [...warnings, ...(snapshot.warnings ?? [])].slice(0, LIMITS.warnings),
  };
  // A request may be read again, and must not change then.
  return withOpenBorders(opened, options);
}
