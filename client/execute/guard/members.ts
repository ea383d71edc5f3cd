/** Tests a replicated group's safeguards on live pods, which may have changed since the batch began. */
import type { Pod } from 'kubernetes-types/core/v1';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { hasPrimaryLabel, isPrimaryAmong } from '../../../src/kubernetes/objects/roles.ts';
import { majorityLimit } from '../../../src/model/replicas/replicated-groups.ts';
import type { BatchContext } from '../context/context.ts';
import { Conflict } from '../groups/errors.ts';
import type { Group } from '../groups/group.ts';
import { BY, lookUp } from '../groups/indexes.ts';
import { BACK } from '../objects/names.ts';
import { nodeNamed } from '../objects/nodes.ts';
import { isReady, isSealedPod, moveOf, nameOf, uidOf } from '../objects/pods.ts';
import { recoveryEnd } from '../plan/members.ts';

function podsOf({ pods }: Pick<BatchContext, 'pods'>, controllers: readonly string[]): Pod[] {
  return lookUp(pods, BY.controller, ...controllers).filter(isLive);
}

/** A successor that must recover before the next member goes. */
export function recoveringPeer(
  batch: Pick<BatchContext, 'pods'>,
  { replicated, podMoves }: Group,
  now: number,
): Pod | undefined {
  if (replicated === undefined) return undefined;
  return podsOf(batch, replicated.controllers.flat())
    .filter((pod) => moveOf(pod) !== undefined && !podMoves.some(({ uid }) => uid === uidOf(pod)))
    .find((pod) => !isReady(pod) || isSealedPod(pod) || recoveryEnd(pod, replicated.waitMs) > now);
}

/** @throws Conflict when a failover has made the pod a primary */
export function assertNoPrimary(
  batch: BatchContext,
  { replicated, operatedPods, controller }: Group,
  pod: Pod,
): void {
  if (batch.unpin?.includes('primary')) return;
  const labelsOf = ({ metadata }: Pod) => new Map(Object.entries(metadata?.labels ?? {}));
  const isPrimary = operatedPods
    ? hasPrimaryLabel(labelsOf(pod))
    : replicated?.keepsPrimary &&
      isPrimaryAmong(labelsOf(pod), podsOf(batch, [controller.uid]).map(labelsOf));
  if (isPrimary) throw new Conflict(`${nameOf(pod)} must stay (primary)`);
}

/** A warning for each successor that the scheduler has placed against the plan, and that gives its place a majority. */
export function gatheredByScheduler(
  batch: Pick<BatchContext, 'pods' | 'nodes'>,
  groups: readonly Group[],
): string[] {
  const moves = new Map(groups.flatMap(({ podMoves }) => podMoves.map((each) => [each.id, each] as const)));
  const moveFor = (pod: Pod) => moves.get(moveOf(pod)?.replace(BACK, '') ?? '');
  const places = {
    node: (name = '') => name,
    zone: (name = '') => nodeNamed(batch.nodes.all, name)?.metadata?.labels?.['topology.kubernetes.io/zone'],
  };
  const lines = groups
    .flatMap(({ replicated }) => replicated?.controllers ?? [])
    .map((controllers) => podsOf(batch, controllers).filter(({ spec }) => spec?.nodeName))
    .flatMap((members) =>
      Object.entries(places).flatMap(([kind, placeOf]) => {
        const before = Map.groupBy(members, (pod) => placeOf(moveFor(pod)?.from ?? pod.spec?.nodeName));
        const limit = majorityLimit(Array.from(before.values(), (pods) => pods.length));
        return [...Map.groupBy(members, ({ spec }) => placeOf(spec?.nodeName))].flatMap(([place, pods]) => {
          const stray = pods.find((pod) => moveFor(pod) && moveFor(pod)?.to !== pod.spec?.nodeName);
          if (stray === undefined || pods.length <= limit) return [];
          return `Warning: the scheduler has put ${nameOf(stray)} on ${stray.spec?.nodeName}. The ${kind} ${place ?? 'without a label'} now has ${pods.length} of ${members.length} members, so its loss would leave no majority`;
        });
      }),
    );
  return [...new Set(lines)];
}
