import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { OptionChanges } from '../../../sdk/typescript/src/index.ts';
import { ActionProblem } from '../api/action-problem.tsx';
import { api } from '../api/session.ts';
import { changesIn, isWhatIf } from './question.ts';
import type { Run } from './use-planner.ts';

/** Requests a deployment's plan, and opens it unless the user has left meanwhile. */
export function usePlanRequest(name: string): {
  request: (body?: OptionChanges) => void;
  isBusy: boolean;
  error: unknown;
} {
  const [asked, setAsked] = useState<{ error?: unknown }>();
  const isShown = useRef(true);
  useEffect(
    () => () => {
      isShown.current = false;
    },
    [],
  );
  const request = (body: OptionChanges = {}): void => {
    setAsked({});
    api()
      .planDeployment({ path: { name }, body })
      .then(
        ({ data }) => isShown.current && location.assign(`#/deployments/${name}/plans/${data.id}`),
        (error) => setAsked({ error }),
      );
  };
  return { request, isBusy: asked !== undefined && !asked.error, error: asked?.error };
}

/** Turns the answer to a question into a plan of the deployment. */
export function RequestPlan({ name, run }: { name: string; run: Run }): JSX.Element {
  const { request, isBusy, error } = usePlanRequest(name);
  const { rightSize: _, localRouting: __, ...changes } = changesIn(run.settings, run.cluster);
  return (
    <>
      <p class="card row spread">
        This answers a question under the deployment's options. It changes nothing, and cannot be approved.
        {isWhatIf(run.input, run.settings) ? (
          <span class="muted">No plan can be requested for other prices or a changed cluster.</span>
        ) : (
          <button type="button" disabled={isBusy} onClick={() => request(changes as OptionChanges)}>
            Request this plan
          </button>
        )}
      </p>
      <ActionProblem error={error} />
    </>
  );
}
