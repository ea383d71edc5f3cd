import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1';
import { LIMITS } from '../../model/limits.ts';
import type { DisruptionBudget } from '../../model/snapshot/namespace-rules.ts';
import type { Dump } from '../input/dump.ts';
import type { Known } from '../input/kinds.ts';
import { hasUnknownBudgetFields } from '../input/known-fields.ts';
import type { Unvalidated } from '../input/unvalidated.ts';
import {
  type BudgetCount,
  type BudgetRule,
  disruptionsAllowed,
  disruptionsAllowedWithSurge,
  type Share,
} from '../objects/disruption-budget.ts';
import { readSelector } from '../objects/label-selector.ts';
import type { Owner } from '../objects/owners.ts';
import type { Reason } from '../objects/pin-reasons.ts';
import type { ClusterPod } from '../objects/pod.ts';
import type { PodsByLabels } from '../objects/pods-by-labels.ts';
import type { Warnings } from '../warnings.ts';
import { keyOf, type PlacedWorkload } from './workloads.ts';

/** A disruption budget, and the pods that it covers. */
export interface CoveringBudget {
  readonly budget: Known<PodDisruptionBudget>;
  readonly rule: BudgetRule;
  readonly count: BudgetCount;
  readonly pods: readonly ClusterPod[];
  /** Whether it allows one eviction once the replacement is Ready. */
  readonly allows: boolean;
  /** Whether a pod that is not Ready may be evicted whatever the budget has left. */
  readonly freesUnready?: boolean;
}

export function readBudgets(
  dump: Dump,
  byLabels: PodsByLabels,
  owners: ReadonlyMap<ClusterPod, Owner>,
  warnings: Warnings,
): CoveringBudget[] {
  return dump.all('PodDisruptionBudget').map((budget): CoveringBudget => {
    const spec = budget.claimed.needed('spec');
    const hasUnknown = hasUnknownBudgetFields(spec, warnings);
    const pods = byLabels.matching(readSelector(spec.at('selector')), budget.namespace);
    const rule = {
      minAvailable: readShare(spec.at('minAvailable')),
      maxUnavailable: readShare(spec.at('maxUnavailable')),
    };
    const count = countOf(pods, owners);
    const allows = !hasUnknown && disruptionsAllowedWithSurge(rule, count) >= 1;
    // By default, that holds while the budget has its healthy pods (pkg/registry/core/pod/storage/eviction.go).
    const isMet =
      count.healthy > 0 && disruptionsAllowed(rule, { ...count, healthy: count.healthy + 1 }) >= 1;
    const freesUnready =
      !hasUnknown && (spec.at('unhealthyPodEvictionPolicy').text() === 'AlwaysAllow' || isMet);
    return { budget, rule, count, pods, allows, freesUnready };
  });
}

/** Whether a budget refuses the pod's eviction while no replacement runs. */
export function forbidsRestart(budgets: readonly CoveringBudget[], pod: ClusterPod): boolean {
  return budgets.some(({ rule, count, pods }) => disruptionsAllowed(rule, count) < 1 && pods.includes(pod));
}

/** The pins that disruption budgets cause. A covered pod that may move has an empty list. */
export function budgetReasons(budgets: readonly CoveringBudget[]): Map<ClusterPod, Reason[]> {
  const covering = new Map<ClusterPod, CoveringBudget[]>();
  for (const budget of budgets) {
    for (const pod of budget.pods) {
      const known = covering.get(pod);
      if (known) known.push(budget);
      else covering.set(pod, [budget]);
    }
  }
  return new Map([...covering].map(([pod, list]) => [pod, reasonsOf(pod, list)]));
}

function reasonsOf({ isReady }: ClusterPod, budgets: readonly CoveringBudget[]): Reason[] {
  const titles = budgets.slice(0, 2).map(({ budget }) => `PodDisruptionBudget ${budget.key}`);
  if (budgets.length > 1) return [{ code: 'two-disruption-budgets', object: titles.join(' and ') }];
  const [{ allows, freesUnready }] = budgets;
  return allows || (freesUnready && !isReady) ? [] : [{ code: 'disruption-budget', object: titles[0] }];
}

/**
 * The budgets of movable pods, which plans must respect in every slot. A partly covered workload counts as
 * fully covered.
 */
export function disruptionBudgetsOf(
  budgets: readonly CoveringBudget[],
  workloads: readonly PlacedWorkload[],
): DisruptionBudget[] {
  const movable = workloads.filter(({ workload }) => workload.movable !== false);
  const indexOf = new Map(
    movable.flatMap(({ pods, reasons }, i) =>
      pods.flatMap(({ pod }, k) => (reasons[k].length === 0 ? [[pod, i] as const] : [])),
    ),
  );
  return budgets.flatMap(({ budget, rule, count, pods, allows, freesUnready }): DisruptionBudget[] => {
    const counted = pods.filter(({ isReady }) => isReady || !freesUnready);
    const covered = new Set(counted.flatMap((pod) => indexOf.get(pod) ?? []));
    const keys = [...covered].sort((a, b) => a - b).map((i) => keyOf(movable[i]));
    if (!allows || keys.length === 0) return [];
    const { minAvailable, maxUnavailable } = rule;
    return [
      {
        namespace: budget.namespace,
        name: budget.name,
        workloads: keys,
        ...(maxUnavailable !== undefined
          ? { maxUnavailable: shareOf(maxUnavailable) }
          : minAvailable !== undefined && { minAvailable: shareOf(minAvailable) }),
        healthy: count.healthy,
        expected: count.scale ?? count.pods,
      },
    ];
  });
}

/** Clamps a share to the range of the snapshot format. */
function shareOf(share: Share): NonNullable<DisruptionBudget['minAvailable']> {
  return 'pods' in share ? Math.min(share.pods, LIMITS.replicas) : `${Math.min(share.percent, 100)}%`;
}

function countOf(pods: readonly ClusterPod[], owners: ReadonlyMap<ClusterPod, Owner>): BudgetCount {
  const scales = new Map<string, number>();
  let isScaled = true;
  for (const pod of pods) {
    const scale = owners.get(pod)?.scale;
    if (scale) scales.set(scale.key, scale.replicas);
    else isScaled = false;
  }
  const scale = isScaled ? [...scales.values()].reduce((sum, replicas) => sum + replicas, 0) : undefined;
  const healthy = pods.filter(({ isReady, isTerminating }) => isReady && !isTerminating).length;
  return { healthy, pods: pods.length, scale };
}

function readShare(value: Unvalidated<number | string>): Share | undefined {
  if (typeof value.raw !== 'string') {
    const pods = value.count();
    return pods === undefined ? undefined : { pods };
  }
  const match = /^(\d{1,9})%$/.exec(value.raw);
  if (match) return { percent: Number(match[1]) };
  return value.fault('format', 'expected a whole number or a percentage');
}
