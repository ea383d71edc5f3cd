import type { InputErrors } from '../model/input-error.ts';
import type { Options } from '../model/options.ts';
import { type PlanRequest, readQuestion } from '../model/read-question.ts';
import { addPlan } from '../store/deployment-plans.ts';
import { deploymentText, type KnownDeployment } from '../store/deployments.ts';
import type { Statement, TenantStore } from '../store/tenant-store.ts';
import { createJob } from './create-job.ts';

/**
 * The request for a deployment's latest snapshot and stored options. The options may name objects that no longer
 * exist.
 * @param changes options that override the stored ones
 */
export async function latestQuestion(
  store: TenantStore,
  { deployment, snapshot }: KnownDeployment,
  changes: Options = {},
): Promise<PlanRequest | InputErrors> {
  const [state, options] = await Promise.all([
    deploymentText(store, deployment.id, snapshot.digest),
    deployment.options === null ? null : deploymentText(store, deployment.id, deployment.options),
  ]);
  return readQuestion({
    snapshot: JSON.parse(state ?? '{}'),
    options: { ...JSON.parse(options ?? '{}'), ...changes },
  });
}

/**
 * Statements that create a job and its deployment plan, for one batch. Wake the dispatcher afterwards.
 * Set `sharesSnapshot` if the request has the latest snapshot unchanged: the job then stores no copy.
 */
export function planDeployment(
  store: TenantStore,
  { deployment, snapshot }: KnownDeployment,
  request: PlanRequest,
  {
    plan,
    job,
    createdAt,
    solverVersion,
  }: { plan: string; job: string; createdAt: number; solverVersion: string },
  { sharesSnapshot = false }: { sharesSnapshot?: boolean } = {},
): [Statement, ...Statement[]] {
  const row = {
    id: plan,
    deployment: deployment.id,
    createdAt,
    snapshot: snapshot.id,
    job,
    allowsRecreate: Number(request.options.allowRecreate || request.options.restarts !== undefined),
  };
  const made = {
    id: job,
    createdAt,
    solverVersion,
    deployment: deployment.name,
    snapshotDigest: sharesSnapshot ? snapshot.digest : undefined,
  };
  return [...createJob(store, request, made), addPlan(store, row)];
}
