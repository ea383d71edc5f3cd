/**
 * Converts a strategy's outcome into a plan in the public format. Every number is computed from the indexed problem.
 * The checker recomputes them from the snapshot alone, so a mistake on either side shows.
 */

import { inForce, inForceWithCalls } from '../../model/options/in-force.ts';
import { FAULTS, type FaultCounts } from '../../model/options/objective.ts';
import type { ResolvedOptions } from '../../model/options.ts';
import { trafficField } from '../../model/plan/traffic.ts';
import type { Plan, Warning } from '../../model/plan.ts';
import type { Problem, Schedule } from '../../model/problem.ts';
import { savedPercent } from '../../model/score.ts';
import type { BeforeAndAfter } from '../../model/snapshot/bill.ts';
import { movableCountsOf } from '../../model/snapshot/placement.ts';
import { hasDefaultRoom } from '../../model/snapshot/reserve.ts';
import { forbiddenRestarts } from '../../model/snapshot/restarts.ts';
import { DEFAULT_CURRENCY, type Snapshot } from '../../model/snapshot.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import type { Outcome } from '../core/strategy.ts';
import { planBill } from '../costs/bill.ts';
import { callsKept, communicationOf } from '../costs/calls.ts';
import { evaluate, isProved, levelsOf, type Score, trivialBounds } from '../costs/levels.ts';
import { moneyText, moneyUnits } from '../costs/money.ts';
import type { Placed } from '../make-room/complete.ts';
import { billOfEnd, endStateWith, scoreOfEnd } from '../objective/end-state.ts';
import { claimsWithMargin } from '../objective/level-claims.ts';
import { hasReserve } from '../reserve/scenarios.ts';
import { type Allocatable, allocatableOf } from './allocatable.ts';
import { inheritedBreaches } from './inherited.ts';
import { finalPlacement, openedNodes, returnableNodes } from './placement.ts';
import { planReserve } from './reserve.ts';
import { planRoom, roomLevels, startedCalls } from './room.ts';
import { gatheredWarnings, lateWarnings, roomGivenUp, takenRoom } from './room-warnings.ts';
import { savingCurvePoints } from './saving-curve.ts';
import { replay } from './slots.ts';
import { sparedRestartsField } from './spared-restarts.ts';
import { undrained, unreached, unrepaired } from './unmet.ts';

/** The cluster, the digests of the request, and the version of the solver. */
export type Identity = Pick<Plan, 'clusterId' | 'snapshotDigest' | 'questionDigest' | 'solverVersion'>;

/** @param given the canonical snapshot, so that nodes and workloads are in the problem's order */
export function toPlan(
  problem: Problem,
  given: Snapshot,
  options: ResolvedOptions,
  outcome: Outcome & { placed?: Placed | undefined },
  warnings: readonly Warning[],
  identity: Identity,
): Plan {
  const { schedule, placed } = outcome;
  const listed = problem.openable ? { ...options, openable: problem.openable } : options;
  const snapshot = inForceWithCalls(given, listed);
  const end = placed?.end ?? endStateWith(problem, schedule, []);
  const { spare } = end;
  const { billed, staying, bought, ...charges } = billOfEnd(problem, end);
  // A baseline's plan may break the reserve, and is priced all the same.
  const score = scoreOfEnd(problem, { ...end, keepsReserve: true, takesRoom: false });
  const allocatable = allocatableOf(problem, snapshot);
  const { slots, before, ...moved } = replay(
    { ...billed, commitments: undefined },
    allocatable,
    schedule,
    outcome.mode,
  );
  const after = bought.reduce((sum, node) => sum + problem.bill[node], moved.after);
  const peak = Math.max(moved.peak, after);
  const spareNames = new Set(staying.map((node) => problem.nodeNames[node]));
  for (const slot of slots) slot.emptied = slot.emptied.filter((node) => !spareNames.has(node));
  const started = startedCalls(placed, charges, options);
  const { communication = communicationOf(problem, schedule) } = started;
  const unmet = unmetGoals(problem, options, allocatable, schedule, slots.length);
  const ofRoom = roomLevels(placed, options, unmet?.length);
  const levels = ofRoom ?? claimsWithMargin(problem, score, outcome);
  const proved = isOptimal(problem, levels, ofRoom ? undefined : outcome);
  const placement = finalPlacement(problem, inForce(given, listed), schedule);
  const left = unreached(problem, options, placement, outcome.missing);
  const returnable = returnableNodes(billed, snapshot, slots);
  const start = evaluate(problem, EMPTY_SCHEDULE);
  const change = (of: (one: Score) => number): BeforeAndAfter => ({
    before: moneyText(problem, of(start)),
    after: moneyText(problem, of(score)),
  });
  return {
    status: proved ? 'optimal' : 'feasible',
    stoppedBy: proved ? 'proof' : outcome.stoppedBy,
    strategy: outcome.strategy,
    options,
    binding: [
      ...alwaysBindingOptions(options),
      ...bindingDowntimeOptions(problem, snapshot, options),
      ...bindingSpreadOption(problem, schedule),
      ...outcome.binding.filter((option) => option !== 'reserve'),
    ],
    slots,
    cost: {
      currency: snapshot.currency ?? DEFAULT_CURRENCY,
      before: moneyText(problem, before),
      after: moneyText(problem, after),
      saved: moneyText(problem, before - after),
      savedPercent: savedPercent(moneyUnits(problem, before), moneyUnits(problem, after)),
      peak: moneyText(problem, peak),
    },
    bill: planBill(billed, snapshot, started.charges, returnable),
    objective: {
      moves: score.moves,
      slots: score.slots,
      price: moneyText(problem, after),
      ...(problem.objective === 'weighted' && {
        disruption: moneyText(problem, problem.alpha * (score.moves + score.slots)),
      }),
      ...(problem.preferences && { preferences: change(({ preferences }) => preferences) }),
      ...(problem.communication?.delay && {
        communication: change((one) => one.communication - (one.traffic ?? 0)),
      }),
      ...(problem.communication?.billed && { traffic: change(({ traffic = 0 }) => traffic) }),
      ...started.terms,
      ...faultsField(start, score),
      levels,
    },
    downtime: slots.reduce((sum, { downtime }) => sum + downtime, 0),
    ...sparedRestartsField(problem, score, outcome),
    calls: callsKept(problem, schedule),
    ...(communication && { communication }),
    ...trafficField(snapshot, options),
    placement,
    returnable,
    ...(hasReserve(problem) && { reserve: planReserve(problem, schedule, spare, end.places) }),
    ...roomFields(placed),
    ...(options.openable && { opened: openedNodes(problem, options.openable, schedule, bought) }),
    inherited: inheritedBreaches(problem, allocatable),
    ...(unmet && { unmet }),
    ...(left && { unreached: left }),
    warnings: [
      ...warnings,
      ...lateWarnings(placed?.late),
      ...gatheredWarnings(placed?.layout),
      ...takenRoom(given, listed, schedule, staying),
      ...(placed ? roomGivenUp(problem, placed.end) : []),
    ],
    ...(given.assumptions && { assumptions: given.assumptions }),
    ...(options.savingCurve &&
      !outcome.breaksRules && { savingCurve: savingCurvePoints(billed, options, schedule, slots, spare) }),
    work: outcome.work,
    ...identity,
  };
}

/** Where the plan states other levels than the search has bounded, those decide. */
function isOptimal(
  { limitRepair }: Problem,
  levels: Plan['objective']['levels'],
  outcome?: Outcome,
): boolean {
  return outcome && !limitRepair ? outcome.proved : levels.every(({ gap }) => gap === '0');
}

function roomFields(placed: Placed | undefined): Pick<Plan, 'reserve' | 'room'> {
  return placed ? { ...(placed.reserve && { reserve: placed.reserve }), room: planRoom(placed) } : {};
}

function faultsField({ faults: before }: Score, { faults: after }: Score): { faults?: FaultCounts } {
  if (!before || !after) return {};
  const counts = FAULTS.map((name, level) => [name, { before: before[level], after: after[level] }]);
  return { faults: Object.fromEntries(counts) };
}

function unmetGoals(
  problem: Problem,
  { drain, repair, reserve }: ResolvedOptions,
  allocatable: Allocatable,
  schedule: Schedule,
  slots: number,
): Plan['unmet'] {
  if (!drain && !repair) return undefined;
  const asksForRoom = repair && !hasDefaultRoom(reserve);
  const short = (asksForRoom && problem.reserve?.outages.filter(({ isShort }) => isShort)) || [];
  return [
    ...undrained(problem, schedule, slots),
    ...unrepaired(problem, allocatable, schedule, slots),
    ...short.map(({ subject }) => ({
      rule: 'reserve' as const,
      slot: slots,
      subject,
      excess: '1',
      message: `${subject} leaves pods Pending, and no node on offer gives them room`,
    })),
  ];
}

/** The options on downtime that may exclude a better plan. */
function bindingDowntimeOptions(
  { budgets }: Problem,
  snapshot: Snapshot,
  options: ResolvedOptions,
): string[] {
  const has = (rule: string): boolean => budgets.some((budget) => budget.rule === rule);
  const wouldMove = snapshot.workloads
    .filter(forbiddenRestarts(snapshot, options))
    .some((workload) => movableCountsOf(workload).size > 0);
  const mayRestart = options.allowRecreate || options.restarts !== undefined;
  return [
    ...(wouldMove || has('surge') ? [options.restarts ? 'restarts' : 'allowRecreate'] : []),
    ...(mayRestart && has('max-downtime') ? ['maxDowntime'] : []),
  ];
}

/** `keepSpread` and `keepMajority` may exclude a better plan if they restrict a workload and the plan is above the trivial bound. */
function bindingSpreadOption(problem: Problem, schedule: Schedule): string[] {
  const binding = Object.entries({ keepSpread: 'keep-spread', keepMajority: 'keep-majority' }).flatMap(
    ([option, name]) => (problem.domainRules.some(({ rule }) => rule === name) ? option : []),
  );
  if (binding.length === 0) return [];
  const levels = levelsOf(problem, evaluate(problem, schedule));
  return isProved(levels, trivialBounds(problem)) ? [] : binding;
}

/** The options that are listed as binding whenever they are set, because no bound shows that they cost nothing. */
function alwaysBindingOptions({ exclude, ...options }: ResolvedOptions): string[] {
  return [
    ...(exclude.nodes.length + exclude.workloads.length > 0 ? ['exclude'] : []),
    ...(
      [
        'budgets',
        'drain',
        'repair',
        'headroom',
        'reserve',
        'pools',
        'minimumSaving',
        'bandwidthHeadroom',
        'keepLatency',
        'keepLoad',
      ] as const
    ).filter((option) => options[option]),
  ];
}
