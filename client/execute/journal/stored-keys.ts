/** The keys under which the journals of all releases store a run's policy, and a group's method and moves. */
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { factsIn } from '../../../src/model/upgrade/facts.ts';
import type { Group } from '../groups/group.ts';
import type { RunSpec, UnderWay } from './records.ts';

/** Pairs of a key in the code and its stored name. */
type Keys = readonly (readonly [string, string])[];

const RUN_SPEC_KEYS: Keys = [['runPolicy', 'terms']];
const GROUP_KEYS: Keys = [
  ['method', 'way'],
  ['podMoves', 'errands'],
];

function renamed<T extends object>(record: T, keys: Keys): T {
  const names = new Map(keys);
  return Object.fromEntries(
    Object.entries(record).map(([key, value]) => [names.get(key) ?? key, value]),
  ) as T;
}

const reversed = (keys: Keys): Keys => keys.map(([own, stored]) => [stored, own]);

function withGroupKeys(batch: UnderWay, keys: Keys): UnderWay {
  const rename = (groups: readonly Group[]): Group[] => groups.map((group) => renamed(group, keys));
  return { ...batch, groups: rename(batch.groups), ...(batch.earlier && { earlier: rename(batch.earlier) }) };
}

/** Up to version 0.16, a run's missed targets were stored as warnings. */
function withTargets(runSpec: RunSpec): RunSpec {
  const { approval } = runSpec;
  if (approval?.goal?.kind !== 'network' || !('notes' in approval.goal)) return runSpec;
  const { notes, ...goal } = approval.goal;
  const { targets } = factsIn(notes as NonNullable<Snapshot['warnings']>);
  return { ...runSpec, approval: { ...approval, goal: { ...goal, targets } } };
}

export const toStoredRunSpec = (runSpec: RunSpec): object => renamed(runSpec, RUN_SPEC_KEYS);
export const fromStoredRunSpec = (stored: object): RunSpec =>
  withTargets(renamed(stored as RunSpec, reversed(RUN_SPEC_KEYS)));
export const toStoredBatch = (batch: UnderWay): object => withGroupKeys(batch, GROUP_KEYS);
export const fromStoredBatch = (stored: object): UnderWay =>
  withGroupKeys(stored as UnderWay, reversed(GROUP_KEYS));
