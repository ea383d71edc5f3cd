/** Remembers the calls that a snapshot cannot hold, so that their traffic does not count as zero. */
import { ownerKey } from '../model/replicas/owners.ts';
import { withFacts } from '../model/snapshot/with-facts.ts';
import { type Call, refKey, type Snapshot, workloadKey } from '../model/snapshot.ts';

/** The callees of the calls whose caller is none of these ends. */
export function calleesOfStrangers(calls: readonly Call[], ends: ReadonlySet<string>): string[] {
  const owners = new Set(ends.values().map(ownerKey));
  return calls.flatMap(({ from, to }) => (owners.has(ownerKey(refKey(from))) ? [] : to));
}

/** Marks every workload of these owners as having callers that the snapshot's calls lack. */
export function withUnknownCallers(snapshot: Snapshot, callees: readonly string[]): Snapshot {
  if (callees.length === 0) return snapshot;
  const owners = new Set(callees.map((ref) => ownerKey(refKey(ref))));
  const keys = snapshot.workloads.map(workloadKey).filter((key) => owners.has(ownerKey(key)));
  const partlyCalled = [...new Set([...(snapshot.facts?.partlyCalled ?? []), ...keys])];
  return keys.length > 0 ? withFacts(snapshot, { partlyCalled }) : snapshot;
}
