import { useRef } from 'preact/hooks';
import type { DeploymentPlan, PlanReview } from '../../../sdk/typescript/src/index.ts';
import { api, quickApi } from '../api/session.ts';
import { type Query, useQuery } from '../api/use-query.ts';

/** A review is expensive, so the page asks at this interval only whether the deployment has changed. */
const UPLOAD_POLL_MS = 2_000;
/** A review also changes without an upload. The agent says within seconds why an approved plan waits. */
const MAX_AGE_MS = { approved: 10_000, other: 30_000 };

interface Loaded {
  review: PlanReview;
  state: DeploymentPlan['state'];
  /** The deployment's upload and revision that preceded the review. */
  basis: string;
  at: number;
}

/** The review of a plan in its present state. One load follows the other, so frequent uploads cannot starve it. */
export function useReview(name: string, { id, state }: DeploymentPlan): Query<PlanReview> {
  const last = useRef<Loaded | undefined>(undefined);
  const query = useQuery(
    async () => {
      const { snapshot, revision } = (await quickApi().getDeployment({ path: { name } })).data;
      // After a run, even an unchanged snapshot tells what has moved.
      const basis = `${state === 'failed' || state === 'rejected' ? snapshot.confirmedAt : snapshot.id} ${revision}`;
      const known = last.current;
      const maxAge = state === 'approved' ? MAX_AGE_MS.approved : MAX_AGE_MS.other;
      if (known?.state === state && known.basis === basis && Date.now() - known.at < maxAge) return known;
      const { data: review } = await api().reviewPlan({ path: { name, id } });
      last.current = { review, state, basis, at: Date.now() };
      return last.current;
    },
    [state],
    UPLOAD_POLL_MS,
  );
  const retry = (): void => {
    last.current = undefined;
    query.retry();
  };
  return { ...query, data: query.data?.state === state ? query.data.review : undefined, retry };
}
