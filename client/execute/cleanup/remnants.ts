import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Node, Pod } from 'kubernetes-types/core/v1';
import { CORDONED } from '../../../src/kubernetes/input/annotations.ts';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import type { Collected } from '../../cluster/collect.ts';
import { collect } from '../../cluster/collect.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Failure } from '../../terminal/failure.ts';
import { namePrefixOf, prefixFor } from '../act/create-copy.ts';
import { restoreCosts } from '../act/restore-costs.ts';
import { disownSurge, dropClaim, isClaimed, setSurge } from '../act/set-surge.ts';
import { hasLowestCost } from '../decide/adopt/steps.ts';
import type { Group } from '../groups/group.ts';
import { groupFor } from '../groups/group.ts';
import { mayBeRollingOut } from '../groups/owners.ts';
import { markNodes } from '../nodes/apply-marks.ts';
import { SHIELDED } from '../objects/names.ts';
import { formerMoveOf, isSpareCopy, moveOf, nameOf, podsOn } from '../objects/pods.ts';
import { endSteering, isSteering } from '../objects/steering-taint.ts';
import { doubtWarning, surgeOf } from '../objects/surge-mark.ts';
import { withdrawCopies } from './withdraw-copies.ts';

/** The leftovers of a run whose journal was deleted, found by their annotations. */
export interface Remnants {
  /** Deployments that still have extra replicas, or Restow as the manager of their count. */
  readonly deployments: readonly Deployment[];
  readonly nodes: readonly Node[];
  /** Copies that no ReplicaSet has adopted. */
  readonly pods: readonly Pod[];
}

export function remnantsOf(collected: Collected): Remnants {
  return {
    deployments: collected.all('Deployment').filter((each) => hasExtraReplicas(each) || isClaimed(each)),
    nodes: collected
      .all('Node')
      .filter(
        (node) =>
          isSteering(node) ||
          [CORDONED, SHIELDED].some((mark) => node.metadata?.annotations?.[mark] !== undefined),
      ),
    pods: collected.all('Pod').filter((pod) => isLive(pod) && isSpareCopy(pod)),
  };
}

/** Moved pods without an owner that are named after a ReplicaSet. A name is enough for a warning, but for no deletion. */
export function ownerlessLookalikes(collected: Collected): Pod[] {
  const prefixes = new Set(
    collected
      .all('ReplicaSet')
      .map(({ metadata: { namespace, name = '' } = {} }) => `${namespace}/${prefixFor({ name })}`),
  );
  return collected
    .all('Pod')
    .filter(
      (pod) =>
        isLive(pod) && formerMoveOf(pod) && prefixes.has(`${pod.metadata?.namespace}/${namePrefixOf(pod)}`),
    );
}

export function hasExtraReplicas(deployment: Deployment): boolean {
  return (surgeOf(deployment)?.extra ?? 0) > 0;
}

/** Names such as `Deployment shop/web`. */
export function titlesOf({ deployments, nodes, pods }: Remnants): string[] {
  return [
    ...deployments.map((each) => `Deployment ${nameOf(each)}`),
    ...nodes.map(({ metadata }) => `Node ${metadata?.name}`),
    ...pods.map((each) => `Pod ${nameOf(each)}`),
  ];
}

/**
 * Removes extra replicas, cordons, shields and unadopted copies. It is idempotent.
 * @param say told of the extra replicas that stay
 */
export async function removeRemnants(
  kube: Kube,
  { deployments, nodes, pods }: Remnants,
  say: (line: string) => void = () => undefined,
): Promise<void> {
  for (const deployment of deployments) {
    const mark = surgeOf(deployment);
    if (mark === undefined) await dropClaim(kube, deployment);
    // In a rollout, a scale-down could delete a Ready pod of the version that still works.
    else if (mark.extra > 0 && mayBeRollingOut(deployment))
      say(doubtWarning(await disownSurge(kube, deployment), mark.extra));
    else await setSurge(kube, deployment, { run: '', epoch: 0, extra: 0 });
  }
  await unmarkNodes(kube, nodes);
  if (pods.length > 0 && !(await withdrawCopies(kube, groupsOfCopies(pods, await collect(kube)))))
    throw new Failure('some copies still have no controller; run `kubectl restow abort` again');
}

/** Without a journal, only a copy's owner reference tells which ReplicaSet it is for. */
function groupsOfCopies(copies: readonly Pod[], collected: Collected): Group[] {
  const bySet = Map.groupBy(copies, ({ metadata }) => metadata?.ownerReferences?.[0]?.uid);
  return Array.from(bySet, ([uid, pods]): Group => {
    const [{ metadata }] = pods;
    const set = collected.all('ReplicaSet').find((each) => each.metadata?.uid === uid);
    const ownerReferences = metadata?.ownerReferences?.map((owner) => ({ ...owner, controller: true })) ?? [];
    const adopted = {
      metadata: { ...metadata, ownerReferences, labels: set?.spec?.selector.matchLabels ?? {} },
    };
    return {
      ...groupFor(adopted, false, collected, 'without a journal'),
      // The Deployment may have another revision by now.
      deployment: undefined,
      podMoves: pods.map((pod) => ({ id: moveOf(pod) ?? '', name: '', uid: '', from: '', to: '' })),
    };
  });
}

/** Takes the marks of a run without a journal off its nodes and their pods. */
export async function unmarkNodes(kube: Kube, nodes: readonly Node[]): Promise<void> {
  await endSteering(kube, nodes);
  for (const node of nodes) {
    const { name = '', annotations = {} } = node.metadata ?? {};
    await restoreCosts(kube, (await podsOn(kube, name)).filter(isLive).filter(hasLowestCost));
    await markNodes(kube, [node], 'end', { run: annotations[CORDONED] });
  }
}
