/** Detects that Karpenter cannot launch a new node, and falls back to another instance type. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Event } from 'kubernetes-types/core/v1';
import type { Condition, ObjectMeta } from 'kubernetes-types/meta/v1';
import type { Node as PlannedNode } from '../../../src/model/snapshot.ts';
import { throwUnless } from '../../cluster/api-error.ts';
import { collect } from '../../cluster/collect.ts';
import type { Kube } from '../../cluster/kube.ts';
import { readLive } from '../../cluster/live.ts';
import { Failure } from '../../terminal/failure.ts';
import type { RunContext } from '../context/context.ts';
import { type Approval, approvalOf } from '../journal/approval.ts';
import { claimName, NODE_CLAIMS, nodeClaimsFor, nodePools, requiredLabels } from '../objects/karpenter.ts';
import { isValid } from '../plan/drift.ts';
import { repairInputOf } from '../plan/repair-input.ts';

interface ClaimState {
  readonly metadata: ObjectMeta;
  readonly status?: { readonly conditions?: readonly Condition[] };
}

const POLL_MS = 500;

function getClaim(kube: Kube, name: string): Promise<ClaimState | undefined> {
  return kube.get<ClaimState>(`${NODE_CLAIMS}/${name}`).catch(throwUnless(404));
}

/**
 * Why a requested NodeClaim will not become a node. Karpenter deletes a claim for which there is no capacity, and reports other errors
 * in the condition `Launched` (pkg/controllers/nodeclaim/lifecycle/launch.go).
 */
export async function launchFailure(kube: Kube, name: string): Promise<string | undefined> {
  const claim = await getClaim(kube, name);
  const launched = claim?.status?.conditions?.find(({ type }) => type === 'Launched');
  if (launched !== undefined && launched.status !== 'True' && launched.reason !== 'AwaitingReconciliation')
    return `${launched.reason}: ${launched.message}`;
  if (claim !== undefined && claim.metadata.deletionTimestamp === undefined) return undefined;
  const selector = encodeURIComponent(`involvedObject.name=${name},type=Warning`);
  const events = await kube
    .get<{ items: Event[] }>(`/api/v1/events?fieldSelector=${selector}`)
    .catch(throwUnless(403));
  const last = events?.items.at(-1);
  return last ? `${last.reason}: ${last.message}` : 'its NodeClaim was deleted';
}

/**
 * Deletes a failed claim, and puts the cheapest approved fallback that the checker accepts in the planned node's place.
 * @returns the node to request; undefined when no fallback is left
 */
export async function fallBack(context: RunContext, failed: PlannedNode): Promise<PlannedNode | undefined> {
  const { kube, journal, lease, patience: timeouts } = context;
  const { runSpec, progress } = journal;
  const name = claimName(progress.run, failed.name);
  await kube.delete(`${NODE_CLAIMS}/${name}`).catch(throwUnless(404));
  // The next claim has the same name, so that a crash never opens two nodes.
  for (const end = performance.now() + timeouts.ready; await getClaim(kube, name); await sleep(POLL_MS)) {
    lease.assert();
    if (performance.now() > end) return undefined;
  }
  const before = approvalOf(runSpec);
  const offers = before.fallbacks?.[failed.name] ?? [];
  if (offers.length === 0) return undefined;
  const state = await readLive(kube, await collect(kube), runSpec.prices);
  await journal.loadFacts();
  const pools = await nodePools(kube);
  for (const [i, offer] of offers.entries()) {
    const node = { ...offer, name: failed.name, labels: requiredLabels(offer) };
    const approval = withFallback(before, node, offers.slice(i + 1));
    const input = repairInputOf(state, { ...journal.runSpec, approval }, progress, { ungated: undefined });
    if (!isValid(input, input.plannedSlots)) continue;
    try {
      nodeClaimsFor(progress.run, [node], pools);
    } catch (error) {
      if (error instanceof Failure) continue;
      throw error;
    }
    await journal.revise({ approval });
    return node;
  }
  return undefined;
}

function withFallback(approval: Approval, node: PlannedNode, remaining: readonly PlannedNode[]): Approval {
  const { open = [], fallbacks, saving } = approval;
  const price = String(node.pricePerHour);
  return {
    ...approval,
    open: open.map((each) => (each.name === node.name ? node : each)),
    fallbacks: { ...fallbacks, [node.name]: remaining },
    ...(saving?.prices?.[node.name] && {
      saving: { ...saving, prices: { ...saving.prices, [node.name]: price } },
    }),
  };
}
