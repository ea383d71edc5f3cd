import { lateApproval } from '../approval/stored.ts';
import type { PlanRequest } from '../model/read-question.ts';
import type { StepMessage } from '../store/due-jobs.ts';
import { isTransientFault } from '../store/fault.ts';
import { claimStep, refundAttempt, releaseStep, saveStep, searchState } from '../store/job-steps.ts';
import { jobText, type StoredJob } from '../store/jobs.ts';
import { openStore } from '../store/tenant-store.ts';
import { delaySeconds, withRetries } from './backoff.ts';
import { nextStep } from './next-step.ts';
import type { Runner } from './runner.ts';

/**
 * Runs the step that a message names, unless it is done. A job's first step is the short heuristic, so the second
 * follows at once.
 * @returns the next step to enqueue
 */
export async function runStep(runner: Runner, message: StepMessage): Promise<StepMessage | undefined> {
  const store = openStore(runner.db, message.tenant);
  const at = (step: number): StepMessage => ({ tenant: message.tenant, job: message.job, step });
  const claimedAt = [runner.now()];
  let job: StoredJob | undefined;
  try {
    job = await claimStep(store, message.job, message.step, claimedAt[0]);
    if (!job) return undefined;
    const input = await jobText(store, job.id, 'input');
    // The job was deleted meanwhile.
    if (input === null) return undefined;
    const request: PlanRequest = JSON.parse(input);
    let search = job.solverVersion === runner.solverVersion ? await searchState(store, job.id) : undefined;
    for (;;) {
      const isFirst = search === undefined;
      const { done, others } = await nextStep(runner, store, job, request, search);
      const goesOn = isFirst && done.search !== undefined;
      if (done.search === undefined) done.late = await lateApproval(store, job, done.plan, runner.now());
      const now = runner.now();
      claimedAt.push(now);
      const saved: StoredJob | undefined = await saveStep(store, job, done, now, goesOn, others);
      if (!saved || done.search === undefined) return undefined;
      if (!goesOn) return at(saved.step);
      job = saved;
      search = done.search;
    }
  } catch (error) {
    runner.onFault(message, error);
    if (job && !isTransientFault(error)) {
      await releaseStep(store, job);
      return at(job.step);
    }
    const retry = { ...at(job?.step ?? message.step), faults: (message.faults ?? 0) + 1 };
    const retryAt = runner.now() + 1_000 * delaySeconds(retry);
    await withRetries(() => refundAttempt(store, message.job, claimedAt, retryAt));
    return retry;
  }
}
