/** `minAvailable` or `maxUnavailable`: a number of pods, or per cent of them. */
export type Share = { readonly pods: number } | { readonly percent: number };

export interface BudgetRule {
  readonly minAvailable?: Share | undefined;
  readonly maxUnavailable?: Share | undefined;
}

/** The disruption controller's counts for one budget. */
export interface BudgetCount {
  /** Ready and not terminating. */
  readonly healthy: number;
  readonly pods: number;
  /** The desired replicas of all their controllers. Undefined if one has no scale subresource. */
  readonly scale: number | undefined;
}

/**
 * The evictions that the budget allows now. Percentages of the scale are rounded up, as in the disruption
 * controller (pkg/controller/disruption/disruption.go, getExpectedPodCount and updatePdbStatus).
 */
export function disruptionsAllowed({ minAvailable, maxUnavailable }: BudgetRule, count: BudgetCount): number {
  const { healthy, pods, scale } = count;
  let expected = 0;
  let desired = 0;
  if (maxUnavailable !== undefined) {
    if (scale === undefined) return 0;
    expected = scale;
    desired = Math.max(0, scale - of(maxUnavailable, scale));
  } else if (minAvailable !== undefined) {
    if ('pods' in minAvailable) {
      expected = pods;
      desired = minAvailable.pods;
    } else {
      if (scale === undefined) return 0;
      expected = scale;
      desired = of(minAvailable, scale);
    }
  }
  return expected <= 0 ? 0 : Math.max(0, healthy - desired);
}

/** The same with one more desired and Ready replica, as when a surge move evicts its original. */
export function disruptionsAllowedWithSurge(rule: BudgetRule, { healthy, pods, scale }: BudgetCount): number {
  return disruptionsAllowed(rule, {
    healthy: healthy + 1,
    pods: pods + 1,
    scale: scale === undefined ? undefined : scale + 1,
  });
}

/** Resolves a share to a number of pods, rounding percentages up. */
function of(share: Share, total: number): number {
  return 'pods' in share ? share.pods : Math.ceil((share.percent * total) / 100);
}
