/** Finds what a run leaves wrong if it stops now. Every way of stopping, and `status`, report it from here. */

import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { podKey } from '../../../src/later-checks/pod-key.ts';
import { movesOf } from '../../../src/later-checks/slot-check.ts';
import type { Violation } from '../../../src/model/violation.ts';
import { listAll } from '../../cluster/resources.ts';
import type { RunContext } from '../context/context.ts';
import { outageOfNamed } from '../objects/nodes.ts';
import { formerMoveOf, isSpareCopy, moveOf, nameOf } from '../objects/pods.ts';
import { brokenLimitsNow, brokenText } from '../plan/broken-limits.ts';

type Reader = Pick<RunContext, 'kube' | 'journal' | 'say'>;

export interface LeftBehind {
  readonly brokenLimits?: readonly Violation[];
  /** Copies that no controller has adopted, as `namespace/name`. */
  readonly uncontrolledCopies?: readonly string[];
  /** Pods with the run's annotation that have lost their owner. Restow never removes them. */
  readonly ownerlessPods?: readonly string[];
  /** The run's originals and replacements on nodes that have failed. */
  readonly podsOnFailedNodes?: readonly {
    readonly pod: string;
    readonly node: string;
    readonly why: string;
  }[];
}

export async function leftBehind(context: Reader): Promise<LeftBehind> {
  const {
    kube,
    journal: { runSpec, progress },
  } = context;
  const [pods, nodes] = await Promise.all([listAll(kube, 'Pod'), listAll(kube, 'Node')]);
  const originals = new Set(movesOf([...runSpec.slots, ...(runSpec.deferred ?? [])]).map(podKey));
  const own = pods.filter((pod) => moveOf(pod)?.startsWith(`${progress.run}/`) || originals.has(nameOf(pod)));
  const copies = own.filter((pod) => isLive(pod) && isSpareCopy(pod)).map(nameOf);
  const ownerless = pods.filter((pod) => isLive(pod) && formerMoveOf(pod)?.startsWith(`${progress.run}/`));
  const lost = own.flatMap((pod) => {
    const node = pod.spec?.nodeName;
    const why = node && outageOfNamed(nodes, node);
    return node && why ? { pod: nameOf(pod), node, why } : [];
  });
  const broken = await brokenLimitsNow(context);
  return {
    ...(broken.length > 0 && { brokenLimits: broken }),
    ...(copies.length > 0 && { uncontrolledCopies: copies }),
    ...(ownerless.length > 0 && { ownerlessPods: ownerless.map(nameOf) }),
    ...(lost.length > 0 && { podsOnFailedNodes: lost }),
  };
}

export function leftBehindLines({
  brokenLimits,
  uncontrolledCopies,
  ownerlessPods,
  podsOnFailedNodes = [],
}: LeftBehind): string[] {
  return [
    brokenLimits && brokenText(brokenLimits),
    uncontrolledCopies &&
      `these copies have no controller, so a rollout would not replace them: ${uncontrolledCopies.join(', ')}`,
    ownerlessPods && `these pods have no owner, so Restow leaves them alone: ${ownerlessPods.join(', ')}`,
    ...podsOnFailedNodes.map(({ pod, node, why }) => `${pod} is left on ${node}, which ${why}`),
  ].flatMap((text) => (text ? `Warning: ${text}` : []));
}

export async function sayLeftBehind(context: Reader): Promise<void> {
  for (const line of leftBehindLines(await leftBehind(context))) context.say(line);
}
