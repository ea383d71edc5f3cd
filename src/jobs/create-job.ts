import type { PlanRequest } from '../model/read-question.ts';
import { type NewJob, newJob } from '../store/jobs.ts';
import type { Statement, TenantStore } from '../store/tenant-store.ts';
import type { Progress } from './progress.ts';

/**
 * Statements that make a job, for one batch with whatever must not be without it. When they are stored, the dispatcher is to
 * be woken; where that fails, the job starts later.
 * @param question that has been read without errors
 */
export function createJob(
  store: TenantStore,
  question: PlanRequest,
  job: Omit<NewJob, 'input' | 'progress'>,
): [Statement, ...Statement[]] {
  const progress: Progress = { state: 'queued', work: 0 };
  const input = job.snapshotDigest === undefined ? question : { options: question.options };
  return newJob(store, { ...job, input: JSON.stringify(input), progress: JSON.stringify(progress) });
}
