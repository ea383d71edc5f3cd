/** The pins that the option `restarts: evictable` waives. */

import type { Reason } from '../objects/pin-reasons.ts';
import type { ClusterPod } from '../objects/pod.ts';
import { hasPrimaryLabel } from '../objects/roles.ts';
import { isReplicated, ownerOf, type PlacedPod } from '../scheduling/placed-pod.ts';

/** An emptyDir with such a name holds a database's files or a runner's job, whatever the pod's claims hold. */
const NO_SCRATCH = /^(data|work)(dir|space)?([-_]|$)/;

/**
 * Moves the pins of pods that a drain would evict without harm from `reasons` to `waived`.
 * @param hasBudget whether a disruption budget covers the pod
 * @param keepsEmptyDirs true if the user has said that emptyDir data matters
 */
export function withEvictable(
  placed: readonly PlacedPod[],
  hasBudget: (pod: ClusterPod) => boolean,
  keepsEmptyDirs: boolean,
  keepsPrimary: (pod: ClusterPod) => boolean,
): PlacedPod[] {
  const owners = Map.groupBy(placed, ownerOf);
  // An owner with a free pod is left alone, unless `safe-to-evict` has freed that pod.
  const replicated = new Set(
    [...owners.values()]
      .filter((all) =>
        isReplicated(all, ({ pod, reasons }) => hasBudget(pod) && (reasons.length > 0 || pod.isSafeToEvict)),
      )
      .flat(),
  );
  return placed.map((one): PlacedPod => {
    const { pod, reasons } = one;
    if (
      reasons.length === 0 ||
      !replicated.has(one) ||
      !reasons.every((reason) => isWaivable(reason, pod, keepsEmptyDirs))
    )
      return one;
    return hasPrimaryLabel(pod.labels) && keepsPrimary(pod)
      ? { ...one, reasons: [...reasons, { code: 'primary' }] }
      : { ...one, reasons: [], waived: reasons };
  });
}

function isWaivable({ code, isFixed }: Reason, pod: ClusterPod, keepsEmptyDirs: boolean): boolean {
  const isOnClaim =
    pod.volumes.some(({ kind }) => kind === 'claim') &&
    !pod.emptyDirNames?.some((name) => NO_SCRATCH.test(name));
  if (code === 'empty-dir') return isOnClaim && !keepsEmptyDirs;
  // A pod that runs to completion, such as a CI runner, would lose its work.
  const isService = (pod.object.claimed.at('spec').at('restartPolicy').text() || 'Always') === 'Always';
  return code === 'owner-unknown' && !isFixed && isService && (isOnClaim || pod.emptyDirs === 0);
}
