/** Passes a drafted plan through the independent checker. Every plan leaves the solver this way. */

import { effectsOf } from '../model/advice/effects.ts';
import { estimatedTraffic } from '../model/advice/estimated-traffic.ts';
import { directionWarnings } from '../model/advice/unknown-direction.ts';
import { withReasons } from '../model/advice/unreached.ts';
import { canonicalForRequest } from '../model/canonical.ts';
import { withEchoedBorders } from '../model/check/echoed-relaxations.ts';
import { asEchoed, type CheckResult, prepareCheck } from '../model/check/index.ts';
import { replacesShortRoom } from '../model/check/reserve.ts';
import { reserveShortfalls } from '../model/check/started-reserve.ts';
import type { ForRun } from '../model/options/for-run.ts';
import { isRoomAfterForcedGoal } from '../model/options/goals.ts';
import { inForceWithCalls, targetNodes } from '../model/options/in-force.ts';
import type { ResolvedOptions } from '../model/options.ts';
import { goalMet } from '../model/plan/goal-met.ts';
import { highestBill } from '../model/plan/spares.ts';
import type { Plan, Warning } from '../model/plan.ts';
import { safeguardWarnings } from '../model/request/safeguard-warnings.ts';
import { unpricedNodes } from '../model/snapshot/placement.ts';
import { carriedFacts } from '../model/snapshot/with-facts.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { withPriceAdvice } from '../model/suggested-price.ts';
import type { Violation } from '../model/violation.ts';
import { EMPTY_SCHEDULE } from './core/schedule.ts';
import type { Outcome, Strategy } from './core/strategy.ts';
import { isProved, levelsOf, trivialBounds } from './costs/levels.ts';
import { withPlaces } from './make-room/complete.ts';
import { endStateWith, scoreOfEnd } from './objective/end-state.ts';
import { FALSE_BOUND } from './objective/false-bounds.ts';
import { toPlan } from './plan/to-plan.ts';
import { problemOf } from './prepare.ts';

export interface Solution {
  plan: Plan;
  /**
   * The violations for which the checker rejected the strategy's plan. `plan` then has no moves. Empty unless there is
   * a bug.
   */
  rejected: Violation[];
  /** As in the run that found the plan. */
  engineFailed?: string;
}

/** An unchecked plan. `checked` moves `engineFailed` from the plan to the solution. */
export type Draft = Plan & Pick<Solution, 'engineFailed'>;

/**
 * Checks a plan. One that breaks a rule is replaced by the empty plan, except that a baseline's is returned with its
 * violations.
 */
export function checked(
  snapshot: Snapshot,
  requested: ResolvedOptions,
  strategy: Strategy,
  { engineFailed, ...drafted }: Draft,
): Solution {
  const solution = judged(
    withEchoedBorders(snapshot, requested, drafted),
    requested,
    strategy,
    drafted,
    engineFailed === FALSE_BOUND,
  );
  return { ...solution, ...(engineFailed !== undefined && { engineFailed }) };
}

function judged(
  snapshot: Snapshot,
  requested: ResolvedOptions,
  strategy: Strategy,
  drafted: Plan,
  refutesBound: boolean,
): Solution {
  const resolved = asEchoed(snapshot, requested, drafted);
  const check = prepareCheck(snapshot, resolved);
  const { plan, result } = withNeededWitnesses(withShortfalls(snapshot, resolved, drafted), check);
  const { violations: rejected } = result;
  // A run takes only the moves of its repairs.
  if (rejected.length === 0 && (requested as ForRun).forRun) return { plan, rejected };
  if (rejected.length === 0)
    return { plan: withCheckerFindings(snapshot, resolved, plan, result, requested), rejected };
  // The curve only describes the plan, so a fault in it costs the curve alone.
  if (rejected.every(({ rule }) => rule === 'saving-curve'))
    return judged(snapshot, requested, strategy, { ...drafted, savingCurve: [] }, refutesBound);
  if (strategy.breaksRules)
    return {
      plan: withCheckerFindings(
        snapshot,
        resolved,
        { ...plan, status: 'infeasible', violations: rejected },
        result,
        requested,
      ),
      rejected: [],
    };
  // A plan that breaks a rule refutes no bound.
  const warnings = plan.warnings.filter(({ code }) => !(refutesBound && code === 'engine-failed'));
  const staying = withNeededWitnesses(
    withShortfalls(snapshot, resolved, emptyPlan(snapshot, resolved, { ...plan, warnings }, rejected)),
    check,
  );
  return { plan: withCheckerFindings(snapshot, resolved, staying.plan, staying.result), rejected };
}

/** Adds what the reserve lacks beside the pods that `makeRoom` places. Only the checker's scheduler decides that. */
function withShortfalls(snapshot: Snapshot, options: ResolvedOptions, plan: Plan): Plan {
  if (!options.makeRoom || !options.reserve) return plan;
  const short = reserveShortfalls(inForceWithCalls(snapshot, options, targetNodes(plan)), options, plan);
  const ofForcedGoal = plan.unmet?.filter(({ rule }) => rule !== 'reserve') ?? [];
  return short.length > 0 ? { ...plan, unmet: [...ofForcedGoal, ...short] } : plan;
}

/** Checks a plan. Witnesses are as large as the placement, so it keeps only those without which the check fails. */
function withNeededWitnesses(
  drafted: Plan,
  check: (plan: Plan) => CheckResult,
): { plan: Plan; result: CheckResult } {
  if (!drafted.reserve || isRoomAfterForcedGoal(drafted.options))
    return { plan: drafted, result: check(drafted) };
  const { nodes, witnesses: all = [] } = drafted.reserve;
  // The checker makes a hold required only if it finds room there for the pods of a lost node.
  const ofHolds = new Set(
    drafted.options.holdLocations ? all.filter(({ lost, pods }) => lost && pods.length > 0) : [],
  );
  const bare = { ...drafted, reserve: { nodes, ...(ofHolds.size > 0 && { witnesses: [...ofHolds] }) } };
  const result = check(bare);
  const failed = new Set(result.violations.map(({ subject }) => subject));
  const subjectsOf = ({ lost, pods }: (typeof all)[number]): string[] =>
    lost === undefined ? ['scale-up', `rollout ${pods[0].workload}`] : [`node-loss ${lost}`, lost];
  const witnesses = all.filter(
    (one) =>
      ofHolds.has(one) || (one.pods.length > 0 && subjectsOf(one).some((subject) => failed.has(subject))),
  );
  if (witnesses.length === ofHolds.size) return { plan: bare, result };
  const plan = { ...drafted, reserve: { nodes, witnesses } };
  return { plan, result: check(plan) };
}

/** The empty plan, which is always valid. The bounds of a strategy whose plan was rejected are not trusted. */
function emptyPlan(snapshot: Snapshot, resolved: ResolvedOptions, plan: Plan, rejected: Violation[]): Plan {
  const canonical = canonicalForRequest(snapshot, resolved);
  const problem = problemOf(canonical, resolved, plan.solverVersion);
  const { strategy, work, snapshotDigest, questionDigest, solverVersion } = plan;
  const bounds = trivialBounds(problem);
  const score = scoreOfEnd(problem, endStateWith(problem, EMPTY_SCHEDULE, []));
  const proved = isProved(levelsOf(problem, score), bounds);
  const stoppedBy = proved ? 'proof' : 'strategy-end';
  const outcome: Outcome = {
    strategy,
    schedule: EMPTY_SCHEDULE,
    mode: undefined,
    bounds,
    proved,
    stoppedBy,
    binding: [],
    work,
  };
  const warnings = [...plan.warnings, rejectionWarning(rejected)];
  const identity = {
    ...(plan.clusterId && { clusterId: plan.clusterId }),
    snapshotDigest,
    questionDigest,
    solverVersion,
  };
  const staying = withPlaces(
    problem,
    resolved,
    resolved.makeRoom ? { ...outcome, stoppedBy: 'strategy-end' } : outcome,
    false,
  );
  const empty = toPlan(problem, canonical, resolved, staying, warnings, identity);
  return { ...empty, rules: plan.rules, ...carriedFacts(canonical) };
}

/**
 * Adds the information that only the checker computes: today's bill, what the plan does to the application, where pending replicas
 * would fit, and why a target was not reached.
 */
function withCheckerFindings(
  snapshot: Snapshot,
  options: ResolvedOptions,
  plan: Plan,
  result: CheckResult,
  requested = options,
): Plan {
  const { wouldFit, bill } = result.recomputed;
  const { network, slowsCalls, holds, warnings } = effectsOf(result, requested.spreadExceptions);
  const estimated = estimatedTraffic(snapshot, plan);
  const unpriced = unpricedNodes(snapshot);
  const billed = { ...plan, bill: { ...plan.bill, whole: bill.whole } };
  const highest = highestBill(billed);
  const isMet = goalMet(plan);
  return withPriceAdvice(snapshot, {
    ...billed,
    ...(highest && { highestBill: highest }),
    warnings: [
      ...plan.warnings,
      ...(estimated?.warning ? [estimated.warning] : []),
      ...warnings,
      ...safeguardWarnings(snapshot, plan),
      ...directionWarnings(snapshot, plan, bill.whole.saved),
    ],
    ...(replacesShortRoom(result.replayed().context) && {
      facts: { ...plan.facts, replacesShortRoom: true },
    }),
    ...(unpriced.length > 0 && { unpriced }),
    ...(estimated && { estimatedTraffic: estimated.charges }),
    ...(network && { network }),
    ...(slowsCalls && { slowsCalls }),
    ...(holds && { holds }),
    ...(plan.unreached && { unreached: withReasons(snapshot, options, plan, plan.unreached) }),
    ...(wouldFit && { wouldFit }),
    ...(isMet !== undefined && { goalMet: isMet }),
  });
}

function rejectionWarning([first, ...others]: Violation[]): Warning {
  const rest = others.length > 0 ? ` (and ${others.length} more)` : '';
  const message = `The computed plan violates a rule, so no replica moves: ${first.message}${rest}`;
  return { code: 'rejected-by-check', subject: `${first.rule} ${first.subject}`, message };
}
