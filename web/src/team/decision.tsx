import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { DeploymentPlan, PlanReview, PlanState } from '../../../sdk/typescript/src/index.ts';
import { counted } from '../../../src/model/values/counted.ts';
import { Problem, Status } from '../api/problem.tsx';
import { api } from '../api/session.ts';
import { useQuery } from '../api/use-query.ts';
import { dateTime } from '../ui/format.ts';
import { List } from '../ui/parts.tsx';
import { isEmpty, StateBadge, WAITING } from './state.tsx';
import { triggersOf } from './triggers.ts';

const HINTS: Partial<Record<PlanState, string>> = {
  proposed: 'Once you approve, the agent starts to move pods.',
  approved: 'Waiting for the agent to start.',
  claimed: 'Rejecting now stops the run. Finished moves are not undone.',
  lapsed: 'Review the plan and approve it again.',
};

function Drift({ review: { holds, violations, misfits = [] } }: { review: PlanReview }): JSX.Element {
  return (
    <div class="notice">
      The cluster has changed since this plan was made.{' '}
      {holds
        ? 'The plan is still valid; the figures are those of the earlier snapshot.'
        : 'The plan is no longer valid, so request a new one.'}
      {!holds && <List items={[...violations, ...misfits].map(({ message }) => message)} />}
    </div>
  );
}

export function Decision({
  name,
  plan,
  onChange,
}: {
  name: string;
  plan: DeploymentPlan;
  onChange: () => void;
}): JSX.Element {
  const { id, state, isCurrent, claim } = plan;
  const path = { name, id };
  const isWaiting = WAITING.includes(state) && !isEmpty(plan);
  const [reason, setReason] = useState('');
  const [error, setError] = useState<unknown>();
  const [isBusy, setBusy] = useState(false);
  const me = useQuery(() => api().getMe(), []);
  const triggers = useQuery(() => triggersOf(name, [plan]), []);
  const review = useQuery(
    async () => (isWaiting && !isCurrent ? (await api().reviewPlan({ path })).data : undefined),
    [isWaiting, isCurrent],
    30_000,
  );
  const mayDecide = me.data?.data.scopes.some((scope) => scope === 'approve' || scope === 'admin');
  const decide = async (operation: 'approvePlan' | 'rejectPlan'): Promise<void> => {
    setBusy(true);
    setError(undefined);
    await api()
      [operation]({ path, body: { reason: reason.trim() || undefined } })
      .then(() => setReason(''), setError);
    setBusy(false);
    onChange();
  };
  return (
    <section class="card decision" aria-label="Decision">
      <div class="row" role="status">
        <StateBadge plan={plan} />
        {plan.reason && <strong>{plan.reason}</strong>}
        <span class="muted">
          {dateTime(plan.changedAt)}. {!isEmpty(plan) && HINTS[state]}
        </span>
      </div>
      {(isWaiting || state === 'approved' || state === 'claimed') && mayDecide && (
        <div class="row choice">
          <input
            type="text"
            aria-label="Reason"
            placeholder="Reason"
            maxLength={500}
            value={reason}
            onInput={(event) => setReason(event.currentTarget.value)}
          />
          <button type="button" disabled={isBusy} onClick={() => decide('rejectPlan')}>
            Reject
          </button>
          <button
            type="button"
            class="primary"
            disabled={isBusy || !isWaiting || review.data?.holds === false}
            onClick={() => decide('approvePlan')}
          >
            Approve {counted(plan.best?.objective.moves ?? 0, 'moves')}
          </button>
        </div>
      )}
      {state === 'claimed' && claim && Date.parse(claim.until) < Date.now() && (
        <p class="notice">The agent has stopped reporting. Check its log.</p>
      )}
      {triggers.data?.get(id)?.map((text) => (
        <p key={text}>
          <span class="muted">Requested by</span> {text}
        </p>
      ))}
      {review.data && <Drift review={review.data} />}
      <Status of={[me, triggers, review]} />
      <Problem error={error} retry={() => setError(undefined)} />
      {isWaiting && mayDecide === false && (
        <p class="notice">To approve or reject, sign in with a key that has the approve scope.</p>
      )}
    </section>
  );
}
