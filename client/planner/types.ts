import type { CheckAnswer } from '../../src/model/check/answer.ts';
import type { Plan, PlanClaim } from '../../src/model/plan.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import type { Explanation } from '../../src/reasons/explanation.ts';
import type { Pause } from '../../src/solver/prepare.ts';

/** An unvalidated request body. The planner validates it. */
export interface RequestBody {
  readonly snapshot: Snapshot;
  readonly options: Record<string, unknown>;
}

export type OnProgress = (progress: {
  cost: string;
  bill?: string;
  gap: string;
}) => Promise<'stop' | undefined>;

/** The local solver or a service. Both give the same plan for the same request. */
export interface Planner {
  /** Runs in this process, so it reports progress and can be stopped. */
  readonly isLocal?: boolean | undefined;
  /**
   * @param isLate stops a local search also within an integer program, which reports no progress
   * @param pause awaited between the steps of a local search
   */
  plan(body: RequestBody, onProgress?: OnProgress, isLate?: () => boolean, pause?: Pause): Promise<Plan>;
  explain(
    body: RequestBody & { readonly reasons: Record<string, unknown> },
    plan?: Plan,
    isLate?: () => boolean,
  ): Promise<Explanation>;
  /** Without options, the plan is checked within those that it echoes. */
  check(body: Pick<RequestBody, 'snapshot'> & { readonly plan: PlanClaim }): Promise<CheckAnswer>;
}
