import type { JSX } from 'preact';
import type { DeploymentPlan, PlanReview, PlanState } from '../../../sdk/typescript/src/index.ts';
import { withBill } from '../../../src/model/upgrade/plan.ts';

const STATES: Record<PlanState, [label: string, tone: string]> = {
  planning: ['Planning', ''],
  proposed: ['Awaiting approval', 'warn'],
  approved: ['Approved', 'good'],
  claimed: ['Applying', 'good'],
  applied: ['Applied', 'good'],
  lapsed: ['Approval lapsed', 'warn'],
  rejected: ['Rejected', ''],
  failed: ['Failed', 'bad'],
};

export const WAITING: readonly PlanState[] = ['proposed', 'lapsed'];

type Solved = Pick<DeploymentPlan, 'state' | 'best' | 'claim' | 'changedAt' | 'isObsolete'>;

/** A proposed plan needs no decision if it moves no pod and saves nothing, or if others have done its work. */
export function isEmpty({ state, best, isObsolete }: Solved): boolean {
  if (isObsolete) return true;
  return state === 'proposed' && best?.objective.moves === 0 && Number(withBill(best).bill.whole.saved) === 0;
}

/** Whether the review is of another cluster, other options or other prices for new nodes than the plan was made for. */
export function hasChanged(
  { best }: Pick<Solved, 'best'>,
  { snapshot, latest, saving, hasOtherOptions }: PlanReview,
): boolean {
  if (snapshot !== latest || hasOtherOptions) return true;
  return !!best && !!saving?.perHour && Number(saving.perHour) !== Number(withBill(best).bill.whole.saved);
}

/** Whether a claim that may have moved pods has expired. A release removes the claim, and a new approval is later than it. */
export function isInterrupted({ state, claim, changedAt }: Solved): boolean {
  if (claim === undefined || claim.hasBegun === false) return false;
  return state === 'lapsed' || (state === 'approved' && changedAt < claim.until);
}

function badgeOf(plan: Solved): [label: string, tone: string] {
  if (isInterrupted(plan)) return ['Interrupted', 'bad'];
  if (plan.isObsolete) return ['Done by others', ''];
  if (!isEmpty(plan)) return STATES[plan.state];
  const isUnmet = plan.best?.objective.levels.some(
    ({ name, value }) => name === 'unmet' && Number(value) > 0,
  );
  return isUnmet ? ['Cannot be done', 'bad'] : ['Nothing to do', ''];
}

export function StateBadge({ plan }: { plan: Solved }): JSX.Element {
  const [label, tone] = badgeOf(plan);
  return <span class={`badge ${tone}`}>{label}</span>;
}
