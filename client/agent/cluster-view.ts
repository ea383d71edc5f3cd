import { inDocumentOrder } from '../../src/model/input/document-order.ts';
import { ErrorList } from '../../src/model/input/error-list.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { prepareCluster, type Settings } from '../../src/planning/prepare.ts';
import { collect, collectNodeGroups } from '../cluster/collect.ts';
import type { Kube } from '../cluster/kube.ts';
import { pricesOf, type Seen } from '../cluster/source.ts';
import { Gatekeeper } from '../execute/act/gatekeeper.ts';
import { withRemover } from '../execute/nodes/removers.ts';
import { listServices } from '../execute/observe/services.ts';
import { type Unsupported, unsupported, unsupportedIn } from '../execute/plan/capabilities.ts';
import { Failure } from '../terminal/failure.ts';
import { objectErrorText } from '../terminal/input-errors.ts';
import type { AgentConfig } from './config.ts';
import { withPolicy } from './policy.ts';

export interface ClusterView {
  readonly seen: Seen;
  /** With everything pinned or kept that this agent may not or cannot change. */
  readonly snapshot: Snapshot;
  readonly unsupported: readonly Unsupported[];
}

/** Reads the cluster as `restow plan` does, and applies the agent's policy. */
export async function viewCluster(
  kube: Kube,
  { mode, prices, prometheus, policy, terms }: AgentConfig,
  warn: (text: string) => void,
): Promise<ClusterView> {
  const seen = await prepareLive(kube, { ...(await pricesOf({ prometheus }, warn)), ...prices });
  // In report mode the agent has no permission to look at the gate.
  const impossible =
    mode === 'report' ? await unsupportedIn(kube, seen) : await unsupportedHere(kube, seen, policy.adopt);
  const removable = withRemover(seen.snapshot, seen.collected.all('Node'), terms.emptied);
  return { seen, snapshot: withPolicy(removable, policy, impossible), unsupported: impossible };
}

async function unsupportedHere(kube: Kube, seen: Seen, adopt = false): Promise<Unsupported[]> {
  // The agent sweeps too, so only the admission policy can be missing.
  const ungated = await (await Gatekeeper.of(kube, { unguarded: true })).objection();
  return unsupported(seen, { ungated, adopt, services: await listServices(kube) });
}

/** Lists the cluster's objects and node groups, and prepares them with the planning core. @throws Failure */
async function prepareLive(kube: Kube, settings: Settings): Promise<Seen> {
  const notices: string[] = [];
  const collected = await collect(kube);
  const groups = await collectNodeGroups(kube, (text) => notices.push(text));
  const objects = {
    ...collected.objects,
    items: [
      ...collected.objects.items,
      ...groups.map((each) => ({
        apiVersion: each['kind'] === 'NodePool' ? 'karpenter.sh/v1' : 'v1',
        ...each,
      })),
    ],
  };
  const errors = new ErrorList();
  const cluster = prepareCluster(objects, { ...settings, notices, isLive: true }, errors);
  if (errors.total > 0)
    throw new Failure(objectErrorText('the cluster', inDocumentOrder({ objects }, '', [errors])), 2);
  return { ...cluster, collected };
}
