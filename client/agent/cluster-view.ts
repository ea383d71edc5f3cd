import { forbiddenRestarts } from '../../src/model/snapshot/restarts.ts';
import { type Snapshot, workloadKey } from '../../src/model/snapshot.ts';
import type { Kube } from '../cluster/kube.ts';
import { prepareLive } from '../cluster/live.ts';
import { pricesOf } from '../cluster/prices.ts';
import type { ClusterState } from '../cluster/state.ts';
import { withRemover } from '../execute/nodes/removers.ts';
import { listServices } from '../execute/objects/services.ts';
import { NEEDS_DRY_RUN, type Unsupported, unsupported, unsupportedIn } from '../execute/plan/capabilities.ts';
import { Gatekeeper } from '../execute/scheduling-gate/gatekeeper.ts';
import type { AgentConfig } from './config.ts';
import { type Policy, withPolicy } from './policy.ts';

export interface ClusterView {
  /** Workloads that are left to the plan for a missed target. */
  readonly awaited?: readonly string[];
  readonly seen: ClusterState;
  /** With everything pinned or kept that this agent may not or cannot change. */
  readonly snapshot: Snapshot;
  readonly unsupported: readonly Unsupported[];
}

/** Reads the cluster as `restow plan` does, and applies the agent's policy. */
export async function viewCluster(
  kube: Kube,
  { mode, prices, prometheus, usage, policy, planning, runPolicy }: AgentConfig,
  warn: (text: string) => void,
): Promise<ClusterView> {
  const book = { ...(await pricesOf({ prometheus }, warn)), ...prices };
  const state = await prepareLive(kube, { prices: book }, { ...prices, options: planning?.options }, usage);
  // In report mode the agent has no permission to look at the gate.
  const impossible =
    mode === 'report' ? await unsupportedIn(kube, state) : await unsupportedHere(kube, state, policy);
  const facts = { nodeGroups: state.nodeGroups, pods: state.collected.all('Pod') };
  const removable = withRemover(state.snapshot, state.collected.all('Node'), runPolicy.emptied, facts);
  return { seen: state, snapshot: withPolicy(removable, policy, impossible), unsupported: impossible };
}

async function unsupportedHere(kube: Kube, state: ClusterState, policy: Policy): Promise<Unsupported[]> {
  // The agent sweeps too, so only the admission policy can be missing.
  const ungated = await (await Gatekeeper.of(kube, { unguarded: true })).objection();
  const found = unsupported(state, {
    ungated,
    adopt: policy.adopt ?? false,
    services: await listServices(kube),
  });
  // `adopt` would not help a workload that the policy does not let restart.
  const staying = new Set(
    state.snapshot.workloads.filter(forbiddenRestarts(state.snapshot, policy)).map(workloadKey),
  );
  return found.filter(({ workload, cause }) => cause !== NEEDS_DRY_RUN || !staying.has(workload));
}
