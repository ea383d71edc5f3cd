import type { PlanRequest } from '../model/read-question.ts';
import { type NewJob, newJob } from '../store/jobs.ts';
import type { Statement, TenantStore } from '../store/tenant-store.ts';
import type { Progress } from './progress.ts';

/**
 * Statements that create a job, for the caller's batch. Wake the dispatcher afterwards; if that fails, the job
 * only starts later.
 * @param request a validated request
 */
export function createJob(
  store: TenantStore,
  request: PlanRequest,
  job: Omit<NewJob, 'input' | 'progress'>,
): [Statement, ...Statement[]] {
  const progress: Progress = { state: 'queued', work: 0 };
  const input = job.snapshotDigest === undefined ? request : { options: request.options };
  return newJob(store, { ...job, input: JSON.stringify(input), progress: JSON.stringify(progress) });
}
