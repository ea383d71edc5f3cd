import { setImmediate } from 'node:timers/promises';
import type { Plan } from '../../src/model/plan.ts';
import { percent } from '../../src/planning/report/wording.ts';
import type { Planner, RequestBody } from '../planner/types.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { StopRules } from './arguments.ts';

/** Runs solves under one clock, with live progress. Ctrl-C or a stop rule ends them with the best plan so far. */
export class Search {
  readonly #planner: Planner;
  readonly #rules: StopRules;
  readonly #terminal: Terminal;
  readonly #started = performance.now();
  #stoppedBy: 'Ctrl-C' | '--time-limit' | '--gap' | undefined;

  constructor(planner: Planner, rules: StopRules, terminal: Terminal) {
    this.#planner = planner;
    this.#rules = rules;
    this.#terminal = terminal;
  }

  get stoppedBy(): string | undefined {
    return this.#stoppedBy;
  }

  get isOutOfTime(): boolean {
    return this.#stoppedBy === 'Ctrl-C' || this.#stoppedBy === '--time-limit';
  }

  async plan(body: RequestBody): Promise<Plan> {
    const { gap: wantedGap = -1, milliseconds = Number.POSITIVE_INFINITY } = this.#rules;
    const interrupt = (): void => {
      this.#stoppedBy = 'Ctrl-C';
    };
    // Once, so that a second Ctrl-C ends the process. A service has no partial result to wait for.
    if (this.#planner.isLocal) process.once('SIGINT', interrupt);
    this.#terminal.status?.('Planning...');
    try {
      return await this.#planner.plan(body, async ({ cost, bill = cost, gap }) => {
        const elapsed = performance.now() - this.#started;
        this.#terminal.status?.(
          `Planning ${Math.round(elapsed / 1000)}s: best ${bill} per hour, gap ${percent(gap)} (Ctrl-C accepts it)`,
        );
        // Signals are delivered only between turns of the event loop.
        await setImmediate();
        const isClose = Number(gap) <= wantedGap;
        if (elapsed >= milliseconds) this.#stoppedBy = '--time-limit';
        if (isClose) this.#stoppedBy ??= '--gap';
        return isClose || this.isOutOfTime ? 'stop' : undefined;
      });
    } finally {
      process.off('SIGINT', interrupt);
      this.#terminal.status?.('');
    }
  }
}
