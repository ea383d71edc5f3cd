import { canonicalSnapshot, questionDigest, snapshotDigest } from '../model/canonical.ts';
import { type CheckResult, prepareCheck } from '../model/check/index.ts';
import type { Recomputed } from '../model/check/recompute.ts';
import { withReasons } from '../model/check/unreached.ts';
import { formatMoney } from '../model/decimal.ts';
import { type Options, type ResolvedOptions, resolveOptions } from '../model/options.ts';
import type { Plan, Warning } from '../model/plan.ts';
import type { Problem } from '../model/problem.ts';
import type { Snapshot } from '../model/snapshot.ts';
import type { Violation } from '../model/violation.ts';
import { billWarnings } from '../model/warnings/bill.ts';
import { stressWarnings } from '../model/warnings/stress.ts';
import { warningsOf } from '../model/warnings/warnings.ts';
import type { Engine } from './highs.ts';
import { isProved, levelsOf, trivialBounds } from './levels.ts';
import { worthwhile } from './minimum-saving.ts';
import { oneAtATime } from './one-at-a-time.ts';
import { billAfter, chargesAfter } from './plan/bill.ts';
import { levelClaims } from './plan/level-claims.ts';
import { scoreOf, spareNodes, withSpareKept } from './reserve/acceptance.ts';
import { type Ended, type Run, runStrategy } from './run-strategy.ts';
import { EMPTY_SCHEDULE } from './schedule.ts';
import { catalogProblem } from './selection/catalog.ts';
import { strategyFor } from './strategies.ts';
import type { Outcome, Strategy } from './strategy.ts';
import { type Identity, toPlan } from './to-plan.ts';

export interface Solution {
  plan: Plan;
  /** Why the exit check turned down the strategy's plan; the answer is then to stay. Empty unless there is a bug. */
  rejected: Violation[];
}

/** The best plan so far. */
export interface SolveProgress {
  work: number;
  /** Node prices per hour, and the whole bill. */
  cost: string;
  bill: string;
  /** The objective and its relative gap, as in the levels of a plan. */
  value: string;
  gap: string;
}

/** Called between steps. After `stop`, the plan echoes the `workLimit` that reproduces it. */
export type OnProgress = (progress: SolveProgress) => 'stop' | undefined | Promise<'stop' | undefined>;

/** Whether the question would get this answer again: not when something failed on the way, which may go well another time. */
export function isRepeatable({ plan, rejected }: { plan: Plan; rejected: readonly unknown[] }): boolean {
  return rejected.length === 0 && !plan.warnings.some(({ code }) => code === 'engine-failed');
}

/** Whatever solves waits for its turn here: there is one engine, and little memory. */
export const inTurn = oneAtATime();

/**
 * From a snapshot to a checked plan. The same question gives the same bytes, whatever the order of its arrays: all that
 * is decided and written is read from the canonical snapshot. The exit check reads the snapshot as it was given.
 *
 * @param snapshot with its cross-references checked (`read-question.ts`)
 * @param solverVersion part of the question's digest, stated in the plan
 */
export async function solve(
  snapshot: Snapshot,
  options: Options,
  engine: Engine,
  solverVersion: string,
  onProgress?: OnProgress,
): Promise<Solution> {
  return inTurn(async () => {
    const { plan, resolved, strategy } = await unchecked(
      snapshot,
      options,
      engine,
      solverVersion,
      onProgress,
    );
    return checked(snapshot, resolved, strategy, plan);
  });
}

/**
 * With what only the checker says, and nothing is decided by: a place for pending replicas, and why a placement is not
 * reached.
 */
function completed(snapshot: Snapshot, options: ResolvedOptions, plan: Plan, { wouldFit }: Recomputed): Plan {
  return {
    ...plan,
    ...(plan.unreached && { unreached: withReasons(snapshot, options, plan, plan.unreached) }),
    ...(wouldFit && { wouldFit }),
  };
}

/**
 * A plan that is still to be checked. Nothing else is kept: the canonical snapshot and the problem take as much memory
 * as the snapshot, and the check needs its own.
 */
async function unchecked(
  snapshot: Snapshot,
  options: Options,
  engine: Engine,
  solverVersion: string,
  onProgress?: OnProgress,
) {
  // The canonical snapshot is a quarter of a large run's memory, so it is made again afterwards.
  const asked = await prepare(snapshot, options, solverVersion).then(({ canonical: _, ...rest }) => rest);
  const { problem, resolved, strategy } = asked;
  const shouldStop =
    onProgress && (async (run: Run) => (await onProgress(progressOf(problem, run))) === 'stop');
  const run = await runStrategy(problem, strategy, resolved.workLimit, engine, shouldStop);
  const canonical = canonicalSnapshot(snapshot, options);
  if (run.isInterrupted) {
    asked.resolved = { ...resolved, workLimit: run.work };
    asked.identity.questionDigest = await questionDigest(canonical, asked.resolved, solverVersion);
  }
  return { plan: draft({ ...asked, canonical }, run), resolved: asked.resolved, strategy };
}

function progressOf(problem: Problem, { best, bounds, work }: Run): SolveProgress {
  const score = scoreOf(problem, best);
  const [first, second] = levelClaims(problem, score, bounds);
  const { value, gap } = first.name === 'unmet' && first.value === first.bound ? second : first;
  const billed = withSpareKept(problem, spareNodes(problem, best) ?? []);
  const { nodes } = chargesAfter({ ...billed, commitments: undefined, tariff: undefined }, best);
  return { work, cost: formatMoney(nodes), bill: formatMoney(billAfter(billed, best)), value, gap };
}

/** A question as strategies see it, and what its plan says of it. */
export interface Prepared {
  canonical: Snapshot;
  resolved: ResolvedOptions;
  identity: Identity;
  problem: Problem;
  strategy: Strategy;
}

export async function prepare(
  snapshot: Snapshot,
  options: Options,
  solverVersion: string,
): Promise<Prepared> {
  const canonical = canonicalSnapshot(snapshot, options);
  const resolved = resolveOptions(canonical, options);
  const identity = {
    snapshotDigest: await snapshotDigest(canonical, options),
    questionDigest: await questionDigest(canonical, resolved, solverVersion),
    solverVersion,
  };
  const problem = catalogProblem(canonical, resolved);
  return { canonical, resolved, identity, problem, strategy: strategyFor(resolved.strategy) };
}

/** What a run came to as a plan, which is still to be checked. */
export function draft({ canonical, resolved, identity, problem }: Prepared, run: Ended): Plan {
  const { outcome, warnings: stays } = worthwhile(problem, resolved, run);
  const warnings = [
    ...warningsOf(canonical, resolved.ignorePriorityBelow, resolved.communicationPrice !== undefined),
    ...stressWarnings(canonical, resolved),
    ...engineWarning(run),
    ...stays,
    ...noPlanWarning(problem, run),
  ];
  const plan = toPlan(problem, canonical, resolved, outcome, warnings, identity);
  return { ...plan, warnings: [...warnings, ...billWarnings(canonical, plan)] };
}

/** The plan if it breaks no rule, and otherwise to stay; that of a baseline with what it breaks. */
export function checked(
  snapshot: Snapshot,
  resolved: ResolvedOptions,
  strategy: Strategy,
  drafted: Plan,
): Solution {
  const check = prepareCheck(snapshot, resolved);
  const { plan, result } = withNeededWitnesses(drafted, check);
  const { violations: rejected, recomputed } = result;
  if (rejected.length === 0) return { plan: completed(snapshot, resolved, plan, recomputed), rejected };
  if (strategy.breaksRules)
    return {
      plan: completed(
        snapshot,
        resolved,
        { ...plan, status: 'infeasible', violations: rejected },
        recomputed,
      ),
      rejected: [],
    };
  const staying = withNeededWitnesses(stayInstead(snapshot, resolved, plan, rejected), check);
  return { plan: completed(snapshot, resolved, staying.plan, staying.result.recomputed), rejected };
}

/** Checks a plan. Witnesses are as large as the placement, so it keeps only those without which the check fails. */
function withNeededWitnesses(
  drafted: Plan,
  check: (plan: Plan) => CheckResult,
): { plan: Plan; result: CheckResult } {
  if (!drafted.reserve) return { plan: drafted, result: check(drafted) };
  const { nodes, witnesses: all = [] } = drafted.reserve;
  const bare = { ...drafted, reserve: { nodes } };
  const result = check(bare);
  const failed = new Set(result.violations.map(({ subject }) => subject));
  const witnesses = all.filter(
    ({ lost, pods }) => pods.length > 0 && failed.has(lost === undefined ? 'scale-up' : `node-loss ${lost}`),
  );
  if (witnesses.length === 0) return { plan: bare, result };
  const plan = { ...drafted, reserve: { nodes, witnesses } };
  return { plan, result: check(plan) };
}

/** The answer that always holds, when the strategy's does not. Nothing the strategy said is believed. */
function stayInstead(snapshot: Snapshot, resolved: ResolvedOptions, plan: Plan, rejected: Violation[]): Plan {
  const canonical = canonicalSnapshot(snapshot, resolved);
  const problem = catalogProblem(canonical, resolved);
  const { strategy, work, snapshotDigest, questionDigest, solverVersion } = plan;
  const bounds = trivialBounds(problem);
  const proved = isProved(levelsOf(problem, scoreOf(problem, EMPTY_SCHEDULE)), bounds);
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
  const identity = { snapshotDigest, questionDigest, solverVersion };
  return toPlan(problem, canonical, resolved, outcome, warnings, identity);
}

/** From this gap on, a plan without moves must not be read as "nothing to save". */
const LARGE_GAP = 0.05;

function noPlanWarning(problem: Problem, { strategy, schedule, bounds }: Ended): Warning[] {
  if (strategy !== 'auto' || schedule.length > 0 || problem.surcharge > 0) return [];
  const [value] = levelsOf(problem, scoreOf(problem, schedule));
  const gap = (value - bounds[0]) / value;
  if (!(gap >= LARGE_GAP)) return [];
  const message = `The search found no move that pays, but could not rule out a plan that is up to ${Math.round(100 * gap)}% cheaper. A higher work limit searches longer`;
  return [{ code: 'no-plan-found', subject: 'workLimit', message }];
}

function engineWarning({ engineFailed }: Ended): Warning[] {
  if (engineFailed === undefined) return [];
  const message = `HiGHS failed, and the search continued without it: ${engineFailed}`;
  return [{ code: 'engine-failed', subject: 'highs', message }];
}

function rejectionWarning([first, ...others]: Violation[]): Warning {
  const rest = others.length > 0 ? ` (and ${others.length} more)` : '';
  const message = `The computed plan violates a rule, so no replica moves: ${first.message}${rest}`;
  return { code: 'rejected-by-check', subject: `${first.rule} ${first.subject}`, message };
}
