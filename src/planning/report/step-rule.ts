import type { Plan } from '../../model/plan.ts';
import type { PlanRequest } from '../../model/read-request.ts';
import type { Solve, Solved } from '../solve-request.ts';
import type { Step, StepId, StepOptions } from './format/steps.ts';
import type { KnownNeed } from './needs.ts';

export interface StepRule {
  readonly id: StepId;
  readonly title: string;
  /** Whether the report lists the step at all. Default: yes. */
  isListed?(request: PlanRequest): boolean;
  /** The options that the step adds to the request. */
  options(request: PlanRequest): StepOptions;
  /** The missing input, if the step cannot be planned. */
  lacks?(request: PlanRequest): KnownNeed | undefined;
  risk(request: PlanRequest, plan?: Plan): string;
  /**
   * Whether the plan makes use of the step. Otherwise a saving is only a luckier search. Default: yes.
   * @param before the request without the step
   */
  isUsed?(request: PlanRequest, plan: Plan, before?: PlanRequest): boolean;
  /** Whether the step's risk and requirement hold for a plan, which may be that of another step. Default: `isUsed`. */
  appliesTo?(request: PlanRequest, plan: Plan): boolean;
  /** Whether it permits downtime or the loss of data, which a small saving is not worth. */
  readonly isHarmful?: true;
  /** Whether later steps do without its options if it saves nothing. */
  readonly isPassedOnOnlyIfUsed?: true;
  /** The change that is needed before `apply` can run the plan. */
  requires?(plan: Plan, request: PlanRequest): KnownNeed | undefined;
  /** Further changes and notes that the step lists, whatever its result. */
  details?(request: PlanRequest): Pick<Step, 'changes' | 'notes' | 'condition'>;
  /** Makes a step that saves ask for less, or returns undefined if it needs nothing. @param before the request and the best plan of the step before */
  narrow?(
    before: Solved,
    solved: Solved,
    solve: Solve,
  ): Promise<(Solved & Pick<Step, 'changes'>) | undefined>;
}
