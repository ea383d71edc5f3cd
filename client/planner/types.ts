import type { CheckAnswer } from '../../src/model/check/answer.ts';
import type { Plan, PlanClaim } from '../../src/model/plan.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import type { Explanation } from '../../src/reasons/explanation.ts';

/** What is asked, as in a request body; whoever answers judges it. */
export interface Asked {
  readonly snapshot: Snapshot;
  readonly options: Record<string, unknown>;
}

export type OnProgress = (progress: {
  cost: string;
  bill?: string;
  gap: string;
}) => Promise<'stop' | undefined>;

/** Who plans: the solver in this process, or a service. The same question gets the same answer. */
export interface Planner {
  /** Runs in this process, so it reports progress and can be stopped. */
  readonly isLocal?: boolean | undefined;
  plan(asked: Asked, onProgress?: OnProgress): Promise<Plan>;
  explain(asked: Asked & { readonly reasons: Record<string, unknown> }, plan?: Plan): Promise<Explanation>;
  /** Without options, the plan is checked within those that it echoes. */
  check(asked: Pick<Asked, 'snapshot'> & { readonly plan: PlanClaim }): Promise<CheckAnswer>;
}
