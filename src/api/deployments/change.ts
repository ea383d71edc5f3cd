import type { Context } from 'hono';
import { audit } from '../../store/audit.ts';
import {
  changePlan,
  type PlanState,
  type StoredDeploymentPlan,
  stateNow,
} from '../../store/deployment-plans.ts';
import type { KnownDeployment } from '../../store/deployments.ts';
import { drawId } from '../../store/draw-id.ts';
import { type EventType, emit } from '../../store/events.ts';
import type { Statement } from '../../store/tenant-store.ts';
import { auditEntry } from '../auth/audit.ts';
import type { AppEnv } from '../context.ts';
import { RequestProblem } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';
import type { Service } from '../service.ts';
import { findPlan, planShown } from './plan-format.ts';

/** A stored plan with its current state. */
export interface Found extends KnownDeployment {
  plan: StoredDeploymentPlan;
  state: PlanState;
  now: number;
}

export interface Change {
  plan: Partial<StoredDeploymentPlan>;
  /** The event to send to subscribers. */
  event?: EventType;
  /** Further statements for the same atomic batch. */
  others?: Statement[];
  /** The answer, if the change is not the one that was requested. */
  refusal?: RequestProblem;
  /** Further fields of the answer. */
  shown?: object;
}

/**
 * Updates the plan that a request names, and writes an audit entry.
 * @param decide computes the change, unless the request repeats one that was made; called again after a concurrent update
 * @param shownAgain the further fields for a repeated request
 */
export async function answerChange(
  context: Context<AppEnv>,
  service: Service,
  action: string,
  decide: (found: Found) => Change | 'repeated' | Promise<Change | 'repeated'>,
  status: 200 | 201 = 200,
  shownAgain?: (found: Found) => Promise<object>,
): Promise<Response> {
  const store = storeOf(context);
  for (;;) {
    const known = await findPlan(context);
    const { deployment, plan } = known;
    const now = service.now();
    const found = { ...known, state: stateNow(plan, deployment, now), now };
    const change = await decide(found);
    if (change === 'repeated') {
      const shown = { ...planShown(plan, deployment, now), ...(await shownAgain?.(found)) };
      return context.json(shown, status, { 'Idempotent-Replayed': 'true' });
    }
    const changes = { changedAt: now, ...change.plan };
    const id = drawId('evt', service);
    const data = { deployment: deployment.name, plan: plan.id };
    const others = [
      ...(change.others ?? []),
      ...(change.event ? emit(store, { id, createdAt: now, type: change.event, data }) : []),
      ...(change.refusal ? [] : [audit(store, auditEntry(context, service, action, plan.id))]),
    ];
    if (!(await changePlan(store, deployment, plan, changes, others))) continue;
    if (change.event) await service.wakeEvents();
    if (change.refusal) throw change.refusal;
    return context.json({ ...planShown({ ...plan, ...changes }, deployment, now), ...change.shown }, status);
  }
}

/** @throws RequestProblem `conflict` unless the plan is in one of these states */
export function requireState({ plan, state }: Found, ...allowed: PlanState[]): void {
  if (!allowed.includes(state))
    throw new RequestProblem('conflict', `The plan ${plan.id} is ${state}, not ${allowed.join(' or ')}.`);
}
