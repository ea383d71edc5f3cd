import { canonicalSnapshot } from '../../../src/model/canonical.ts';
import { checkPlan, prepareCheck } from '../../../src/model/check/index.ts';
import { inForceWithCalls } from '../../../src/model/options/in-force.ts';
import { type Options, resolveOptions } from '../../../src/model/options.ts';
import type { Problem, Schedule } from '../../../src/model/problem.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Violation } from '../../../src/model/violation.ts';
import { allocatableOf } from '../../../src/solver/plan/allocatable.ts';
import { replay } from '../../../src/solver/plan/slots.ts';
import { toPlan } from '../../../src/solver/plan/to-plan.ts';

/** Finds the checker's violations in any number of schedules of one problem. */
export function checkerOf(
  snapshot: Snapshot,
  options: Options,
  problem: Problem,
): (schedule: Schedule) => Violation[] {
  const resolved = resolveOptions(snapshot, options);
  const allocatable = allocatableOf(problem, inForceWithCalls(canonicalSnapshot(snapshot), resolved));
  const check = prepareCheck(snapshot, resolved);
  return (schedule) => check({ slots: replay(problem, allocatable, schedule, undefined).slots }).violations;
}

/** The violations that the checker finds in the whole plan of a schedule. */
export function violationsOf(
  snapshot: Snapshot,
  options: Options,
  problem: Problem,
  schedule: Schedule,
): Violation[] {
  const resolved = resolveOptions(snapshot, options);
  const canonical = canonicalSnapshot(snapshot);
  const outcome = {
    strategy: 'search',
    mode: undefined,
    bounds: [0, 0, 0],
    proved: false,
    stoppedBy: 'strategy-end' as const,
    binding: [],
    work: 1,
  };
  const identity = { snapshotDigest: '', questionDigest: '', solverVersion: '' };
  const { slots } = toPlan(problem, canonical, resolved, { ...outcome, schedule }, [], identity);
  return checkPlan(snapshot, resolved, { slots }).violations;
}
