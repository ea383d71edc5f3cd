/**
 * Clients of 0.5 and 0.6 do not know that the only writer of a shared volume must restart, and would repair its move
 * into a surge. They do obey compliance rules, so a plan gives them one that no node meets. Later clients drop it.
 */
import { countReplicas } from '../replicas/placement.ts';
import { type Snapshot, workloadKey } from '../snapshot.ts';
import type { Slot } from './slots.ts';

type ComplianceRule = NonNullable<Snapshot['compliance']>[number];

const NOWHERE = 'restow.dev/needs-version-0.7';

/** A conversion states `rolloutPods` for a workload that restarts only if its own rollouts would surge. */
export function restartGuard({ workloads }: Snapshot, slots: readonly Slot[]): ComplianceRule[] {
  const restarted = new Set(
    slots.flatMap(({ moves }) =>
      moves.flatMap(({ workload, mode }) => (mode === 'recreate' ? workload : [])),
    ),
  );
  const writers = workloads
    .filter((each) => each.rolloutPods && countReplicas(each) === 1)
    .map(workloadKey)
    .filter((key) => restarted.has(key));
  return writers.length > 0 ? [{ workloads: writers, locations: [NOWHERE] }] : [];
}

export function withoutRestartGuard(rules: readonly ComplianceRule[] = []): {
  compliance?: ComplianceRule[];
} {
  const compliance = rules.filter(({ locations }) => !locations?.includes(NOWHERE));
  return compliance.length > 0 ? { compliance } : {};
}
