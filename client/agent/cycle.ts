import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import type { Plan } from '../../src/model/plan.ts';
import type { PlanRequest } from '../../src/model/read-question.ts';
import { countReplicas } from '../../src/model/replicas/placement.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { counted } from '../../src/model/values/counted.ts';
import { type Decision, decide } from '../../src/planning/damping.ts';
import { billOf } from '../../src/planning/realized-saving.ts';
import { createReport } from '../../src/planning/report/report.ts';
import { type Solved, withPermissions } from '../../src/planning/solve-request.ts';
import { nextOpening, parseWindow, type Window } from '../between/window.ts';
import type { Kube } from '../cluster/kube.ts';
import { embedded } from '../planner/embedded.ts';
import type { ClusterView } from './cluster-view.ts';
import type { AgentConfig, Planning } from './config.ts';
import { Ledger } from './ledger.ts';
import { type Figures, figuresOf, publish } from './published.ts';
import { isStopped, STOPPED } from './stop-switch.ts';

/** The most plans that one cycle requests. An unchanged cluster requests the same ones again. */
const CACHED_PLANS = 4;
/** A report takes several searches. It is renewed only after this multiple of the time that the last one took. */
const REPORT_REST = 20;
/** Lets a very small cluster be consolidated within a day. */
const LEAST_MOVES_PER_DAY = 20;

/** A plan that has passed the damping. */
export interface DuePlan extends Solved {
  readonly movesPerDay: number | undefined;
}

/** Plans the cluster at each interval, and publishes the report. */
export class PlanningCycle {
  readonly #kube: Kube;
  readonly #config: AgentConfig;
  readonly #planning: Planning;
  readonly #ledger: Ledger;
  readonly #say: (line: string) => void;
  readonly #plans = new Map<string, Plan>();
  #report: { digest: string; next: number; figures: NonNullable<Figures['report']> } | undefined;
  #said = new Set<string>();

  constructor(kube: Kube, config: AgentConfig, planning: Planning, say: (line: string) => void) {
    this.#kube = kube;
    this.#config = config;
    this.#planning = planning;
    this.#ledger = new Ledger(kube);
    this.#say = say;
  }

  /** @param at when the cluster was read */
  async run(view: ClusterView, at: number, signal: AbortSignal): Promise<DuePlan | undefined> {
    const { mode = 'approve', policy, terms: runPolicy } = this.#config;
    const { options, catalog, surplusFor, cooldown } = this.#planning;
    const { snapshot } = view;
    const request = withPermissions({ snapshot, options }, { catalog });
    const movesToday = await this.#ledger.movedToday();
    const movesPerDay =
      policy.movesPerDay ?? (mode === 'automatic' ? defaultMovesPerDay(snapshot) : undefined);
    const damping = {
      surplusFor,
      cooldown,
      movesLeft: (movesPerDay ?? Infinity) - movesToday,
      // A service's plan never removes nodes that were empty already.
      removesIdle: mode === 'automatic' && runPolicy.emptied !== undefined,
    };
    const isPaused = await isStopped(this.#kube);
    const { surplus, due }: Decision =
      mode === 'report' || isPaused
        ? {}
        : await decide(request, damping, await this.#ledger.history(), at, (each) =>
            this.#cached(each, signal),
          );
    const bill = billOf(snapshot);
    const bills = mode === 'report' ? undefined : await this.#ledger.observe(bill, surplus, at);
    // An approved plan waits for its window by itself.
    const isWaiting = mode === 'automatic' && !isInWindow(runPolicy.windows);
    this.#sayOnce([
      ...unsupportedLines(view),
      ...(isPaused ? [`Stopped: ${STOPPED}`] : []),
      ...(surplus ? [`Surplus: ${surplus.nodes.join(', ')}`] : []),
      ...(due && isWaiting ? ['Waiting for the maintenance window'] : []),
    ]);
    const figures = {
      mode,
      at,
      isStopped: isPaused,
      currency: bill.currency,
      billPerHour: bill.perHour,
      nodes: snapshot.nodes.length,
      surplusNodes: surplus?.nodes.length ?? 0,
      movesToday,
      bills,
    };
    // A run would outdate the report at once, and should start from a fresh reading.
    await this.#publish(figures, mode === 'automatic' && due && !isWaiting ? undefined : request, signal);
    return due && !isWaiting ? { ...due, movesPerDay } : undefined;
  }

  async #publish(figures: Figures, request: PlanRequest | undefined, signal: AbortSignal): Promise<void> {
    const begun = performance.now();
    const known = this.#report;
    if (request === undefined || (known && (begun < known.next || known.digest === digestOf(request)))) {
      await publish(this.#kube, { ...figures, ...(known && { report: known.figures }) });
      return;
    }
    const report = await createReport(request, (each) => solve(each, signal));
    const next = performance.now() + REPORT_REST * (performance.now() - begun);
    await publish(this.#kube, { ...figures, report: figuresOf(report) }, report);
    if (report.monthlySaving !== known?.figures.monthlySaving) this.#say(report.headline);
    this.#report = { digest: digestOf(request), next, figures: figuresOf(report) };
  }

  async #cached(request: PlanRequest, signal: AbortSignal): Promise<Plan> {
    const digest = digestOf(request);
    const plan = this.#plans.get(digest) ?? (await solve(request, signal));
    this.#plans.delete(digest);
    this.#plans.set(digest, plan);
    for (const old of [...this.#plans.keys()].slice(0, -CACHED_PLANS)) this.#plans.delete(old);
    return plan;
  }

  /** Logs the lines that the previous cycle did not have. */
  #sayOnce(lines: readonly string[]): void {
    for (const line of lines) if (!this.#said.has(line)) this.#say(line);
    this.#said = new Set(lines);
  }
}

async function solve(request: PlanRequest, signal: AbortSignal): Promise<Plan> {
  const plan = await embedded.plan(request, async () => {
    // Probes and lease renewals are answered between the steps of the search.
    await setImmediate();
    return signal.aborted ? 'stop' : undefined;
  });
  signal.throwIfAborted();
  return plan;
}

function digestOf(request: PlanRequest): string {
  return createHash('sha256').update(JSON.stringify(request)).digest('hex');
}

/** Allows one repacking after the daily peak begins, and one after it ends. */
function defaultMovesPerDay({ workloads }: Snapshot): number {
  return Math.max(LEAST_MOVES_PER_DAY, 2 * workloads.reduce((sum, each) => sum + countReplicas(each), 0));
}

function isInWindow(windows: readonly string[] = []): boolean {
  const now = Date.now();
  return (
    windows.length === 0 ||
    nextOpening(
      windows.map((text) => parseWindow(text, 'UTC') as Window),
      now,
    ) <= now
  );
}

function unsupportedLines({ unsupported }: ClusterView): string[] {
  return Array.from(
    Map.groupBy(unsupported, ({ reason }) => reason.replace(/^\S+: /, '')),
    ([reason, some]) =>
      `Warning: ${counted(some.length, 'workloads')} cannot move, such as ${some[0].workload}: ${reason}`,
  );
}
