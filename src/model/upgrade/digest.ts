/** Up to version 0.16, a snapshot's digest covered the sentences of its warnings, but no facts and no codes of reasons. */

import { canonicalText, sha256, snapshotDigest } from '../canonical.ts';
import type { Options } from '../options.ts';
import type { PlanClaim } from '../plan.ts';
import { FACTS_MARK } from '../snapshot/with-facts.ts';
import type { Snapshot, Workload } from '../snapshot.ts';

/** Warnings about a request were no part of that digest. */
const UNHASHED = [FACTS_MARK.code, 'left-out', 'idle-option', 'stale-names', 'stale-calls'];

/**
 * The snapshot as the plan's release knew it, and the digest that the plan must state. That of an earlier release counts
 * if it matches. Such a release routed each call by its callee alone.
 */
export async function asPlanned(
  snapshot: Snapshot,
  options: Options,
  plan: PlanClaim,
): Promise<{ snapshot: Snapshot; digest: string }> {
  const current = await snapshotDigest(snapshot, options);
  if (plan.snapshotDigest === undefined || plan.snapshotDigest === current)
    return { snapshot, digest: current };
  const earlier = await sha256(canonicalText(inEarlierForm(snapshot), options));
  if (plan.snapshotDigest !== earlier) return { snapshot, digest: current };
  const { routing: _, partlyCalled: __, ...facts } = snapshot.facts ?? {};
  return { snapshot: { ...snapshot, facts }, digest: earlier };
}

function inEarlierForm({ clusterId: _, facts: __, warnings = [], ...snapshot }: Snapshot): Snapshot {
  return {
    ...snapshot,
    warnings: warnings
      .filter(({ code }) => !UNHASHED.includes(code))
      .map(({ code, subject, message }) => ({ code, subject, message })),
    nodes: snapshot.nodes.map((node) => ({
      ...node,
      removableReason: undefined,
      region: undefined,
      cloud: undefined,
      priceSource: undefined,
    })),
    workloads: snapshot.workloads.map(withoutPinCodes),
    paths: snapshot.paths?.map(({ reach: ___, ...path }) => path),
  };
}

function withoutPinCodes({ pins: _, ...workload }: Workload): Workload {
  const { replicas } = workload;
  return Array.isArray(replicas)
    ? { ...workload, replicas: replicas.map(({ pins: __, ...replica }) => replica) }
    : workload;
}
