import { z } from '@hono/zod-openapi';
import type { Progress } from '../../jobs/progress.ts';
import { Plan } from '../../model/plan.ts';
import { JOB_REASONS, JOB_STATES, type StoredJob } from '../../store/jobs.ts';
import { Moment, moment } from '../http/moments.ts';
import { EXAMPLE_ID, example } from '../openapi/examples.ts';

/** Jobs as the API shows them. */

export const JobState = z.enum(JOB_STATES).meta({
  id: 'JobState',
  description:
    'Three states are final. `succeeded`: the search finished. `stopped`: it ended early with the best plan so far. `failed`: there is no plan.',
});

const { status, strategy, cost, bill, objective, solverVersion } = Plan.shape;
export const BestPlan = z.strictObject({ status, strategy, cost, bill, objective, solverVersion }).meta({
  id: 'BestPlan',
  description: 'Summary of the best plan so far. `objective` has the bound and gap.',
});

export const JobProgress = z
  .strictObject({
    state: JobState,
    strategy: z.string().optional().describe('The strategy of the latest step.'),
    work: z.int().describe('Work units spent, up to `options.workLimit`.'),
    best: BestPlan.optional(),
  })
  .meta({ id: 'JobProgress' });

export const JobMetadata = z
  .strictObject({
    id: z.string(),
    createdAt: Moment,
    startedAt: Moment.optional(),
    endedAt: Moment.optional(),
    ...JobProgress.shape,
    reason: z
      .enum(JOB_REASONS)
      .optional()
      .describe(
        'Why the job ended early. `asked`: a client stopped it. `time-limit`: its `timeLimit` passed, or was too short for the next step. `search-died`: a step repeatedly exceeded the memory or time limit.',
      ),
    planId: z.string().optional().describe('ID of the final plan, for `GET /v1/plans/{id}`.'),
    deployment: z.string().optional().describe("Name of the job's deployment."),
    retryOf: z.string().optional().describe('ID of the job that this one retries.'),
    name: z.string().optional(),
    labels: z.record(z.string(), z.string()).optional(),
    timeLimitMs: z.int().optional(),
    scoresUrl: z.string().optional().describe('Path of the placement scores, once there is a plan.'),
  })
  .meta({ id: 'JobMetadata', description: 'A job without its plan.' });

export const Job = z
  .strictObject({ ...JobMetadata.shape, plan: Plan.optional().describe('The best plan so far.') })
  .meta({ id: 'Job', description: 'A plan request that runs in the background.' });

export function metadataOf(job: StoredJob): z.infer<typeof JobMetadata> {
  const {
    id,
    createdAt,
    startedAt,
    endedAt,
    reason,
    planId,
    deployment,
    retryOf,
    name,
    labels,
    timeLimitMs,
  } = job;
  // The server wrote this JSON, so it needs no validation.
  const progress: Progress = JSON.parse(job.progress);
  return {
    id,
    createdAt: moment(createdAt),
    ...(startedAt !== null && { startedAt: moment(startedAt) }),
    ...(endedAt !== null && { endedAt: moment(endedAt) }),
    ...progress,
    // Until the first step ends, only the row shows that the job is running.
    state: job.state,
    ...(reason !== null && { reason }),
    ...(planId !== null && { planId }),
    ...(deployment !== null && { deployment }),
    ...(retryOf !== null && { retryOf }),
    ...(name && { name }),
    ...(labels && { labels: JSON.parse(labels) }),
    ...(timeLimitMs && { timeLimitMs }),
    ...(progress.best && { scoresUrl: `/v1/jobs/${id}/scores` }),
  };
}

export const EXAMPLE_JOB_ID = 'job_3a9d1c7be2f04865a1b2c3d4e5f60718';
export const queuedExample = {
  id: EXAMPLE_JOB_ID,
  createdAt: '2026-12-01T08:00:00.000Z',
  state: 'queued',
  work: 0,
};
const { plan } = example;
export const progressExample = {
  state: 'succeeded',
  strategy: plan.strategy,
  work: plan.work,
  best: {
    status: plan.status,
    strategy: plan.strategy,
    cost: plan.cost,
    bill: plan.bill,
    objective: plan.objective,
    solverVersion: plan.solverVersion,
  },
};
export const endedExample = {
  ...queuedExample,
  startedAt: '2026-12-01T08:00:00.100Z',
  endedAt: '2026-12-01T08:00:00.300Z',
  ...progressExample,
  planId: EXAMPLE_ID,
};
