import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { sha256 } from '../../../src/model/canonical.ts';
import { MAX_WORK_LIMIT } from '../../../src/model/options.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Step } from '../../../src/planning/report/format/steps.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { completeReport, reportOn } from '../../../src/planning/report/report.ts';
import { percent } from '../../../src/planning/report/wording.ts';
import type { Solve, Solved } from '../../../src/planning/solve-request.ts';
import type { OnProgress, Planner, RequestBody } from '../../planner/types.ts';
import type { Terminal } from '../../terminal/terminal.ts';

class OutOfTime extends Error {}

/** Runs solves under one clock, with live progress. Ctrl-C or the time limit ends them with the best plan so far. */
export class Search {
  readonly #planner: Planner;
  readonly #milliseconds: number;
  readonly #terminal: Terminal;
  readonly #started = performance.now();
  /** The plans of a report's steps, which a report on a better first plan uses again. */
  readonly #stepPlans = new Map<string, Plan>();
  #stoppedBy: 'Ctrl-C' | '--time-limit' | undefined;
  #hasCutSteps = false;

  constructor(planner: Planner, milliseconds: number | undefined, terminal: Terminal) {
    this.#planner = planner;
    this.#milliseconds = milliseconds ?? Number.POSITIVE_INFINITY;
    this.#terminal = terminal;
  }

  get stoppedBy(): string | undefined {
    return this.#stoppedBy;
  }

  get hasTimeLimit(): boolean {
    return Number.isFinite(this.#milliseconds);
  }

  /** Whether the user has set a time limit, or pressed Ctrl-C. */
  get isLimited(): boolean {
    return this.hasTimeLimit || this.#stoppedBy !== undefined;
  }

  get hasCutSteps(): boolean {
    return this.#hasCutSteps;
  }

  readonly isOutOfTime = (): boolean => this.#hasPassed(this.#milliseconds);

  #hasPassed(milliseconds: number): boolean {
    const isLate = performance.now() - this.#started >= milliseconds;
    if (isLate) this.#stoppedBy ??= '--time-limit';
    return isLate || this.#stoppedBy === 'Ctrl-C';
  }

  async plan(body: RequestBody, isLate = this.isOutOfTime): Promise<Plan> {
    const interrupt = (): void => {
      this.#stoppedBy = 'Ctrl-C';
    };
    const onProgress: OnProgress = async ({ cost, bill = cost, gap }) => {
      const seconds = Math.round((performance.now() - this.#started) / 1000);
      this.#terminal.status?.(
        `Planning ${seconds}s: best ${bill} per hour, gap ${percent(gap)} (Ctrl-C accepts it)`,
      );
      // Signals are delivered only between turns of the event loop.
      await setImmediate();
      return isLate() ? 'stop' : undefined;
    };
    // Once, so that a second Ctrl-C ends the process. A service has no partial result to wait for.
    if (this.#planner.isLocal) process.once('SIGINT', interrupt);
    this.#terminal.status?.('Planning...');
    try {
      return await this.#planner.plan(body, onProgress, isLate);
    } finally {
      process.off('SIGINT', interrupt);
      this.#terminal.status?.('');
    }
  }

  /** The report, with the steps that begin in time. */
  async report(first: Solved, complete = completeReport): Promise<Report> {
    const solve: Solve = async (request) => {
      // The work limit of a short comparison follows the first plan's work.
      const key = await sha256(
        JSON.stringify([request.snapshot, { ...request.options, workLimit: undefined }]),
      );
      const known = this.#stepPlans.get(key);
      if (known) return known;
      const plan = this.isOutOfTime() ? undefined : await this.plan(request);
      this.#hasCutSteps ||= this.isOutOfTime();
      if (!plan) throw new OutOfTime();
      this.#stepPlans.set(key, plan);
      return plan;
    };
    const steps: Step[] = [];
    return complete(first, solve, (step) => steps.push(step)).catch((error) => {
      if (error instanceof OutOfTime) return reportOn(first, steps);
      throw error;
    });
  }

  /** The whole report, or after Ctrl-C the one with the steps that have ended. */
  async untilInterrupted(
    first: Solved,
    complete: (onStep: (step: Step) => void, signal: AbortSignal) => Promise<Report>,
    onStep?: (step: Step) => void,
  ): Promise<Report> {
    const controller = new AbortController();
    const interrupt = (): void => controller.abort();
    const steps: Step[] = [];
    process.once('SIGINT', interrupt);
    try {
      return await complete((step) => {
        steps.push(step);
        onStep?.(step);
      }, controller.signal);
    } catch (error) {
      if (error !== controller.signal.reason) throw error;
      this.#stoppedBy = 'Ctrl-C';
      this.#hasCutSteps = true;
      return reportOn(first, steps);
    } finally {
      process.off('SIGINT', interrupt);
    }
  }

  /** Spends a share of the remaining time on a search without a work limit. @returns its plan, unless that gains nothing */
  async longer({ request: { snapshot, options }, plan }: Solved, share = 1): Promise<Plan> {
    const isSettled = plan.stoppedBy === 'proof' || plan.stoppedBy === 'gap';
    const hasTimeLeft = this.hasTimeLimit && !this.isOutOfTime();
    if (isSettled || options.workLimit !== undefined || !hasTimeLeft) return plan;
    const end = share * this.#milliseconds + (1 - share) * (performance.now() - this.#started);
    const found = await this.plan({ snapshot, options: { ...options, workLimit: MAX_WORK_LIMIT } }, () =>
      this.#hasPassed(end),
    );
    // That search repeats the default one before it goes on.
    return found.work > plan.work && !isDeepStrictEqual(found.objective, plan.objective) ? found : plan;
  }
}
