/** Makes the reports of one `restow plan`, and decides which of them try further steps. */

import { keepsAllNodes } from '../../../src/model/options/goals.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { PlanRequest } from '../../../src/model/read-request.ts';
import { memoized } from '../../../src/model/values/memoized.ts';
import type { Offers } from '../../../src/planning/alternatives.ts';
import type { Step } from '../../../src/planning/report/format/steps.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import {
  completeReport,
  reportOn,
  reportWithoutSteps,
  shownStep,
} from '../../../src/planning/report/report.ts';
import { shortReport } from '../../../src/planning/report/short-report.ts';
import type { Solve, Solved } from '../../../src/planning/solve-request.ts';
import { embedded } from '../../planner/embedded.ts';
import { localReport } from '../../planner/threads.ts';
import type { Planner } from '../../planner/types.ts';
import { onlyNamesLatencyOffers, statesReserveCost } from '../../terminal/first-screen.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { PlanValues } from './arguments.ts';
import type { Search } from './progress.ts';

export const TRYING_STEPS = 'Trying further steps...';

export type OnStep = (step: Step) => void;

export interface Planning {
  readonly request: PlanRequest;
  readonly values: PlanValues;
  readonly planner: Planner;
  readonly search: Search;
  readonly terminal: Terminal;
  /** Builds the offers that only the steps need. */
  readonly buildOffers: (() => Offers) | undefined;
}

export class Reporter {
  readonly #planning: Planning;
  /** Whether the time ended with the first search. */
  readonly #isCutShort: boolean;
  readonly #wantsSteps: boolean;
  readonly #prepared = new Map<Plan, Report>();

  /** Call it when the first search has ended. */
  constructor(planning: Planning) {
    this.#planning = planning;
    this.#isCutShort = planning.search.isOutOfTime();
    this.#wantsSteps = !planning.request.options.steps?.every((id) => id === 'none');
  }

  /** The report that needs no further solve. */
  readonly plain = memoized((plan: Plan): Report => reportOn({ request: this.#planning.request, plan }));

  /** Whether the user saves a plan that pays as it is, and so has chosen it over the further steps. */
  isChosen(plan: Plan): boolean {
    const { values, request } = this.#planning;
    if (values.out === undefined || values.output || request.options.steps) return false;
    if (plan.slots.length === 0 || keepsAllNodes(plan.options)) return false;
    return ['apply', 'save-plan'].includes(this.plain(plan).next.action);
  }

  /** Tries the steps now, for a later call of `complete`. */
  async prepare(plan: Plan): Promise<void> {
    this.#prepared.set(plan, await this.#withSteps(plan));
  }

  /** The report with its steps. Says so if they were cut short. */
  async complete(plan: Plan, show?: OnStep): Promise<Report> {
    const { search, terminal } = this.#planning;
    const report = this.#prepared.get(plan) ?? (await this.#withSteps(plan, show));
    const expectsSteps = this.#wantsSteps && !keepsAllNodes(plan.options) && !this.isChosen(plan);
    if (expectsSteps && (this.#isCutShort || search.hasCutSteps))
      terminal.say(`${search.stoppedBy} cut the further steps short, so they may save more than shown.`);
    return report;
  }

  async #withSteps(plan: Plan, show?: OnStep): Promise<Report> {
    const { request, planner, search, terminal } = this.#planning;
    if (!this.#needsSolves(plan)) return this.plain(plan);
    terminal.status?.(TRYING_STEPS);
    const solve: Solve = (each) => planner.plan(each);
    const unshown = this.#unshownFigures(plan);
    if (this.isChosen(plan))
      return search.hasTimeLimit
        ? search.report({ request, plan, ...unshown }, reportWithoutSteps)
        : reportWithoutSteps({ request, plan, ...unshown }, solve);
    const first = { plan, request: this.#withOffers(), ...unshown };
    const complete: typeof completeReport = this.#isFirstScreen()
      ? (solved, ...rest) => shortReport(solved, this.plain(plan), ...rest)
      : completeReport;
    if (search.hasTimeLimit) return search.report(first, complete);
    const onStep = show && ((step: Step): void => show(shownStep(first.request, step)));
    if (planner !== embedded) return complete(first, solve, onStep);
    return search.untilInterrupted(
      first,
      (onEach, signal) => localReport(first, onEach, { signal, complete }),
      onStep,
    );
  }

  #isFirstScreen(): boolean {
    return (this.#planning.values.output ?? 'table') === 'table';
  }

  #needsSolves(plan: Plan): boolean {
    if (this.#isCutShort) return false;
    if (this.#planning.values.output === 'patches' && hasOwnPatches(plan)) return false;
    return !keepsAllNodes(plan.options) || Boolean(plan.network?.missed.length);
  }

  #withOffers(): PlanRequest {
    const { request, buildOffers } = this.#planning;
    if (!buildOffers || !this.#wantsSteps) return request;
    const { snapshot } = request;
    return {
      ...request,
      snapshot: { ...snapshot, alternatives: { ...snapshot.alternatives, ...buildOffers() } },
    };
  }

  /** A view runs only the searches whose figures it shows. */
  #unshownFigures(plan: Plan): Pick<Solved, 'skipsReserveCost' | 'skipsLatencyOffers'> {
    if (this.#planning.values.output === 'patches')
      return { skipsReserveCost: true, skipsLatencyOffers: true };
    if (!this.#isFirstScreen()) return {};
    const report = this.plain(plan);
    return {
      skipsReserveCost: !statesReserveCost(report),
      skipsLatencyOffers: onlyNamesLatencyOffers(report),
    };
  }
}

/** Whether the plan's patches need no further step. */
function hasOwnPatches({ options, rules, facts }: Plan): boolean {
  return Boolean(options.holdLocations || (rules?.routingPatches && !facts?.rightSized));
}
