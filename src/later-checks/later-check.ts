/** Checks a whole plan on a later snapshot: for `check`, `apply --strict`, and a service's reviews, approvals and claims. */

import { answerCheck, type CheckAnswer, MAX_VIOLATIONS } from '../model/check/answer.ts';
import { checkRule } from '../model/check/index.ts';
import { withCompliance } from '../model/compliance.ts';
import type { InputErrors } from '../model/input-error.ts';
import { withExistingNames } from '../model/options/existing.ts';
import { targetNodes } from '../model/options/in-force.ts';
import { billedNodes } from '../model/options/node-choice.ts';
import { withoutPlaceholders } from '../model/options/placeholders.ts';
import { Options, resolveOptions } from '../model/options.ts';
import { bindingHolds } from '../model/plan/holds.ts';
import { rebind } from '../model/plan/rebind.ts';
import { nodesToRemove } from '../model/plan/removable.ts';
import { unpatchedServices } from '../model/plan/routing-patches.ts';
import { rentedSpares } from '../model/plan/spares.ts';
import type { Plan, PlanClaim } from '../model/plan.ts';
import { isSavedPlan } from '../model/read-plan.ts';
import { type PlanRequest, readPlanRequest } from '../model/read-request.ts';
import { withoutEmptyDirPins } from '../model/replicas/lift-pins.ts';
import { waitingReplicas } from '../model/replicas/waiting.ts';
import { mayCrossBorders } from '../model/request/open-borders.ts';
import { withBordersOf, withCrossings, withLocalCrossings } from '../model/scheduling/borders.ts';
import { occupiedNodes } from '../model/snapshot/placement.ts';
import { factsField } from '../model/snapshot/with-facts.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { withRulesOfRelease } from '../model/upgrade/plan.ts';
import type { Violation } from '../model/violation.ts';
import { forbiddenRemovals } from './removals.ts';
import { scopeOf } from './run-scope.ts';
import { movesOf } from './slot-check.ts';
import { type Carried, carriedBy, exclusionNow, underRules } from './under-rules.ts';

/** What binds a plan that was written by hand, beside its moves. */
export const CHECKED_FIELDS = ['options', 'assumptions', 'rules', 'reserve', 'room', 'holds'] as const;

interface CheckRequest {
  readonly snapshot: Snapshot;
  readonly plan: PlanClaim;
}

/** A check has two halves, because the checker may run on a server. */
export interface LaterCheck {
  readonly request: CheckRequest;
  /** Completes the checker's answer to `request`. */
  verdict(answer: CheckAnswer): CheckAnswer;
}

/**
 * Checks a plan's moves, spare nodes, places, holds and removals, within the options that it was made for. Its stated
 * figures are not checked.
 * @param plan a whole plan, or one written by hand, which may have only moves
 * @param carried its rules, with any that the caller overrides
 * @param byName whether a move means the named replica. Otherwise it stands for any of its workload on its node.
 */
export function laterCheck(
  current: Snapshot,
  plan: PlanClaim,
  carried: Carried = carriedBy(plan),
  byName = false,
): LaterCheck {
  const bound = byName ? [] : boundSlots(plan, current);
  // A plan that matches no replica was applied already, or is for another cluster. The checker then rejects it.
  const slots = (bound.length > 0 ? bound : plan.slots).map(({ moves }) => ({ moves }));
  const request = requestFor(current, { ...plan, slots }, carried, idleSince(plan, current));
  return {
    request,
    verdict(whole) {
      const answer = withoutShrunkLimit(whole, plan);
      const found = [
        ...unpatchedServices(plan, current),
        ...(isWhole(plan) ? forbiddenRemovals(plan, current) : []),
        ...(answer.valid ? lossesWithinHolds(request, plan) : []),
      ];
      if (found.length === 0) return answer;
      const violations = [...found, ...answer.violations].slice(0, MAX_VIOLATIONS);
      return { ...answer, valid: false, violations, total: answer.total + found.length };
    },
  };
}

/** The checker fits `maxMoves` to the replicas that may still move. Beside the pin that caused it, that is no news. */
function withoutShrunkLimit(answer: CheckAnswer, { options, slots }: PlanClaim): CheckAnswer {
  const violations = answer.violations.filter(({ rule }) => rule !== 'max-moves');
  const keepsOwnLimit = movesOf(slots).length <= (options?.maxMoves ?? Infinity);
  if (!keepsOwnLimit || violations.length === 0) return answer;
  return { ...answer, violations, total: answer.total - (answer.violations.length - violations.length) };
}

/** `laterCheck` with the checker of this process. */
export function stillHolds(snapshot: Snapshot, plan: Plan): CheckAnswer | InputErrors {
  const { request, verdict } = laterCheck(snapshot, plan);
  const read = validated(request, plan);
  return 'errors' in read ? read : verdict(answerCheck(read.snapshot, read.options, request.plan));
}

/** The later snapshot under the plan's rules, and the plan's options for it. A run that has begun is judged on these. */
export function laterRequest(snapshot: Snapshot, plan: Plan): PlanRequest | InputErrors {
  return validated(requestFor(snapshot, plan, carriedBy(plan)), plan);
}

/** The plan's moves with the replicas that are there now. */
export function boundSlots({ slots, options }: PlanClaim, snapshot: Snapshot): ReturnType<typeof rebind> {
  return rebind(slots, withoutPlaceholders(snapshot, options?.ignorePriorityBelow));
}

function validated({ snapshot, plan }: CheckRequest, { clusterId }: Plan): PlanRequest | InputErrors {
  if (clusterId && snapshot.clusterId && clusterId !== snapshot.clusterId) {
    const message = `The plan is for the cluster ${clusterId}, but the snapshot is of ${snapshot.clusterId}.`;
    return { errors: [{ pointer: '/snapshot/clusterId', code: 'format', message }], total: 1 };
  }
  return readPlanRequest({ snapshot, options: plan.options });
}

/** The request leaves the holds out, because the checker would also compare their figures. */
function lossesWithinHolds({ snapshot, plan }: CheckRequest, whole: PlanClaim): Violation[] {
  const workloads = bindingHolds(whole);
  if (workloads.length === 0 || !plan.options) return [];
  const options = resolveOptions(snapshot, plan.options);
  return checkRule('reserve', snapshot, options, { ...plan, holds: { workloads, unprotected: [] } });
}

/** The empty nodes that a whole plan neither uses nor removes, such as new ones. They count for its reserve, and for topology hints. */
function idleSince(plan: PlanClaim, current: Snapshot): string[] {
  if (!isWhole(plan)) return [];
  if (!plan.options.reserve && !current.workloads.some(({ routing }) => routing === 'zone-hints')) return [];
  const named = new Set([...nodesToRemove(plan), ...targetNodes(plan), ...(plan.options.drain?.nodes ?? [])]);
  return [...new Set(billedNodes(current)).difference(occupiedNodes(current)).difference(named)];
}

function isWhole(plan: PlanClaim): plan is Plan {
  return isSavedPlan(plan);
}

function requestFor(
  current: Snapshot,
  plan: PlanClaim,
  carried: Carried,
  idle: readonly string[] = [],
): CheckRequest {
  const mayCutOff = !plan.options || mayCrossBorders(plan.options);
  // A deployment's evacuation may lift this pin, which its later uploads have again.
  const freed = plan.assumptions?.unpin?.includes('only-copy')
    ? withoutEmptyDirPins(current, 'only-copy')
    : current;
  const added = isWhole(plan) && plan.opened?.length ? scopeOf(plan, current).open : [];
  const known = withLocalCrossings(withBordersOf(freed, plan.solverVersion, plan.slots), plan.slots, added);
  const snapshot = withCompliance(
    underRules(withCrossings(known, plan.slots, mayCutOff), carried),
    carried.rules?.compliance,
    plan.options?.drain?.nodes,
  );
  const options = plan.options && {
    ...plan.options,
    // An earlier plan may have dropped its latencies.
    ...(!carried.rules && !snapshot.latency && !current.calls && { keepLatency: false }),
    exclude: exclusionNow(snapshot, plan.options.exclude, carried),
  };
  return { snapshot, plan: claimFor({ ...plan, ...(options && { options }) }, snapshot, idle) };
}

/**
 * The plan's moves, with its options resolved for the current snapshot. Its figures are dropped, since they were
 * for another.
 */
function claimFor(plan: PlanClaim, snapshot: Snapshot, idle: readonly string[]): PlanClaim {
  const { slots, options, reserve, room } = plan;
  const given = Options.safeParse(options).data;
  // Invalid options pass unchanged, so that the checker names their fault.
  if (!options || !given) return { slots, ...(options && { options }) };
  const places = checkableRoom(plan, snapshot);
  const hasHints = snapshot.workloads.some(({ routing }) => routing === 'zone-hints');
  const { unbilledHints, closedDrain, pricedHintsOnly, reserveWithoutPlaces, exemptsStranded } =
    withRulesOfRelease(plan).facts ?? {};
  // Spare nodes are kept like any other, whatever they cost today. So they move from `reserve` and `room` to `keep`.
  const spare = [...(reserve?.nodes ?? []), ...(room?.nodes ?? [])].map(({ node }) => node);
  const existing = new Set(snapshot.nodes.map(({ name }) => name));
  const missing = new Set(rentedSpares(plan)).difference(existing);
  const toRent = reserve?.nodes.filter(({ node }) => missing.has(node)) ?? [];
  const keep = { nodes: [...(options.keep?.nodes ?? []), ...spare, ...idle] };
  return {
    slots,
    ...(reserve && { reserve: { ...reserve, nodes: toRent } }),
    ...(places && { room: places }),
    ...factsField({
      unbilledHints,
      closedDrain,
      pricedHintsOnly: hasHints && pricedHintsOnly,
      reserveWithoutPlaces,
      exemptsStranded,
    }),
    options: resolveOptions(snapshot, withExistingNames(snapshot, { ...given, keep })),
  };
}

/** The plan's places for pending pods, unless other pods may need room now. Of its spare nodes, it lists those yet to be added. */
function checkableRoom({ room, options }: PlanClaim, snapshot: Snapshot): PlanClaim['room'] {
  // These options also place the surge pods of blocked rollouts, and each snapshot may block other rollouts.
  const placesSurgePods = options?.makeRoom && options.reserve?.rollouts;
  if (!room || placesSurgePods || !isForSamePods(room, snapshot)) return undefined;
  const existing = new Set(snapshot.nodes.map(({ name }) => name));
  return { ...room, nodes: room.nodes.filter(({ node }) => !existing.has(node)) };
}

function isForSamePods({ places, unplaced }: NonNullable<PlanClaim['room']>, snapshot: Snapshot): boolean {
  const counts = waitingReplicas(snapshot);
  const listed = [...places.map((place) => ({ ...place, pods: 1 })), ...unplaced];
  for (const { workload, pods } of listed) counts.set(workload, (counts.get(workload) ?? 0) - pods);
  return [...counts.values()].every((left) => left === 0);
}
