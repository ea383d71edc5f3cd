import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { accepts } from 'hono/accepts';
import { createJob } from '../../jobs/create-job.ts';
import { withDefaults } from '../../model/options/defaults.ts';
import type { Plan } from '../../model/plan.ts';
import type { PlanRequest } from '../../model/read-question.ts';
import { Report } from '../../planning/report/format.ts';
import { htmlReport } from '../../planning/report/html.ts';
import { markdownReport } from '../../planning/report/markdown.ts';
import { createReport, reportOn } from '../../planning/report/report.ts';
import { deploymentText, snapshotById } from '../../store/deployments.ts';
import { jobById, jobText } from '../../store/jobs.ts';
import { storeOf } from '../auth/access.ts';
import { findPlan, planParams } from '../deployments/plan-format.ts';
import { RequestProblem } from '../http/problem.ts';
import { PreferHeader, preferredWait, waitForEnd } from '../http/wait.ts';
import { findJob, jobParams } from '../jobs/answer.ts';
import { EXAMPLE_JOB_ID } from '../jobs/format.ts';
import { wakeJobs } from '../jobs/jobs.ts';
import { example } from '../openapi/examples.ts';
import { type AppEnv, jsonContent, madeId, operation, readQuery, textHeader } from '../openapi/operation.ts';
import { requireCapacity } from '../plans/solving.ts';
import type { Service } from '../service.ts';
import { ReportQuery, ReportRequest, readReportRequest } from './request.ts';
import { needsJob, ReportSolver } from './solver.ts';

const PendingReport = z
  .strictObject({
    job: z.string().describe("ID of the job that solves the report's plan."),
    reportUrl: z.string().describe('Path of the report. Poll it until it answers 200.'),
  })
  .meta({ id: 'PendingReport' });

const reportPath = (job: string): string => `/v1/jobs/${job}/report`;

const exampleReport = reportOn({
  request: { snapshot: example.snapshot, options: {} },
  plan: example.plan as Plan,
});

const responses = {
  200: {
    description: 'The report, as JSON, Markdown or HTML by the `Accept` header.',
    headers: {
      'Restow-Cache': textHeader('`hit` if nothing had to be solved.', [
        'hit',
        'miss',
        'bypass',
        'unavailable',
      ]),
    },
    content: {
      ...jsonContent(Report, exampleReport),
      'text/markdown': { schema: z.string(), example: `## ${exampleReport.headline}` },
      'text/html': { schema: z.string(), example: '<!doctype html>' },
    },
  },
  202: {
    description: 'Jobs are solving the plan or its steps.',
    headers: {
      Location: textHeader('The report.'),
      'Retry-After': textHeader('Seconds to wait before polling.'),
    },
    content: jsonContent(PendingReport, { job: EXAMPLE_JOB_ID, reportUrl: reportPath(EXAMPLE_JOB_ID) }),
  },
};

/** POST /v1/reports, and the reports of jobs and deployment plans. */
export function reports(app: OpenAPIHono<AppEnv>, service: Service): void {
  operation(
    app,
    {
      method: 'post',
      path: '/v1/reports',
      operationId: 'createReport',
      tags: ['reports'],
      scope: 'plan',
      summary: 'Create a report',
      description:
        'The body is a dump exactly as `kubectl get` saved it (JSON or YAML, gzipped or not, with any `Content-Type`, up to 256 MiB), a snapshot, or a request with one of them. A multipart form of up to 8 MiB may hold the files `dump`, `usage`, `prices`, `catalog` and `options`. Plans are cached; the dump is never stored. With more than 5,000 replicas, a raised `workLimit` or `Prefer: respond-async`, the report runs as jobs and the answer is 202.',
      query: ReportQuery,
      request: {
        headers: PreferHeader,
        body: {
          required: true,
          content: jsonContent(ReportRequest, { snapshot: example.snapshot, allowRecreate: true }),
        },
      },
      responses,
      problems: ['body-too-large', 'malformed-json', 'unsupported-media-type', 'invalid-input', 'conflict'],
    },
    (context) => answerRequest(context, service),
  );
  const reading = { method: 'get' as const, tags: ['reports'], scope: 'read' as const, responses };
  const problems = ['not-found', 'conflict'] as const;
  operation(
    app,
    {
      ...reading,
      path: '/v1/jobs/{id}/report',
      operationId: 'getJobReport',
      summary: "Get the report on a job's plan",
      description:
        'The first call solves the further steps. For a large snapshot, they run as jobs of their own.',
      request: { params: jobParams, headers: PreferHeader },
      problems,
    },
    async (context) => answerJob(context, service, (await findJob(context)).id),
  );
  operation(
    app,
    {
      ...reading,
      path: '/v1/deployments/{name}/plans/{id}/report',
      operationId: 'getDeploymentPlanReport',
      summary: "Get the report on a deployment's plan",
      description: 'Once the job of the plan has been deleted, the report has no further steps.',
      request: { params: planParams, headers: PreferHeader },
      problems,
    },
    (context) => answerDeploymentPlan(context, service),
  );
}

async function answerRequest(context: Context<AppEnv>, service: Service): Promise<Response> {
  const request = await readReportRequest(
    context.req.raw,
    readQuery(context, ReportQuery),
    service.maxDumpMemory,
  );
  requireCapacity(service, request.snapshot);
  const solver = new ReportSolver(context, service);
  const store = context.get('store');
  const isAsync = /\brespond-async\b/i.test(context.req.header('Prefer') ?? '');
  if (!store || !(isAsync || needsJob(request)))
    return answerReport(context, service, await createReport(request, solver.solve), solver);
  const { snapshot, options } = request;
  const job = {
    id: `job_${madeId(context, service)}`,
    createdAt: service.now(),
    solverVersion: service.solverVersion,
  };
  await store.db.batch(createJob(store, { snapshot, options: withDefaults(snapshot, options) }, job));
  await wakeJobs(context, service);
  return answerJob(context, service, job.id);
}

async function answerJob(context: Context<AppEnv>, service: Service, id: string): Promise<Response> {
  const store = storeOf(context);
  const deadline = service.now() + 1_000 * (preferredWait(context.req.header('Prefer')) ?? 0);
  const haveEnded = async (jobs: readonly string[]): Promise<boolean> => {
    for (const job of jobs) {
      const seconds = Math.max(0, deadline - service.now()) / 1_000;
      if (!(await waitForEnd(store, job, seconds))?.endedAt) return false;
    }
    return true;
  };
  for (let pending: readonly string[] = [id]; await haveEnded(pending); ) {
    const [input, plan] = await Promise.all([jobText(store, id, 'input'), jobText(store, id, 'plan')]);
    if (input === null || plan === null)
      throw new RequestProblem('conflict', `The job ${id} ended without a plan.`);
    const solver = new ReportSolver(context, service);
    const report = await createReport(
      JSON.parse(input) as PlanRequest,
      solver.following(id, JSON.parse(plan)),
    );
    if (solver.pending.length === 0) return answerReport(context, service, report, solver);
    pending = solver.pending;
  }
  return context.json({ job: id, reportUrl: reportPath(id) }, 202, {
    Location: reportPath(id),
    'Retry-After': '2',
  });
}

async function answerDeploymentPlan(context: Context<AppEnv>, service: Service): Promise<Response> {
  const store = storeOf(context);
  const { deployment, plan: record } = await findPlan(context);
  if (await jobById(store, record.job)) return answerJob(context, service, record.job);
  const planned = await snapshotById(store, deployment.id, record.snapshot);
  const [snapshot, json] = await Promise.all(
    [planned?.digest ?? '', record.id].map((key) => deploymentText(store, deployment.id, key)),
  );
  if (!snapshot || !json)
    throw new RequestProblem('conflict', `The plan ${record.id} is ${record.state} and has no stored moves.`);
  const plan: Plan = JSON.parse(json);
  const report = reportOn({ request: { snapshot: JSON.parse(snapshot), options: plan.options }, plan });
  return answerReport(context, service, report, { cacheState: 'hit' });
}

async function answerReport(
  context: Context<AppEnv>,
  { assets }: Service,
  report: Report,
  { cacheState }: Pick<ReportSolver, 'cacheState'>,
): Promise<Response> {
  const supports = ['application/json', 'text/markdown', 'text/html'];
  const type = accepts(context, { header: 'Accept', supports, default: 'application/json' });
  context.set('cache', cacheState);
  const headers = { 'Restow-Cache': cacheState, 'Cache-Control': 'no-store', Vary: 'Accept' };
  if (type === 'application/json')
    return context.body(JSON.stringify(report), 200, { ...headers, 'Content-Type': type });
  const asText = { ...headers, 'Content-Type': `${type}; charset=utf-8` };
  if (type === 'text/markdown') return context.body(markdownReport(report), 200, asText);
  const asset = await assets.fetch(new Request(new URL('/web/report.txt', context.req.url)));
  if (!asset.ok) throw new Error('The report template is not built. Run: npm run build:web');
  const template = await asset.text();
  // The API's own policy would forbid the viewer. The template's allows only that script and style, by their hashes.
  const [, policy] = /http-equiv="Content-Security-Policy" content="([^"]+)"/.exec(template) ?? [];
  return context.body(htmlReport(template, report), 200, {
    ...asText,
    'Content-Security-Policy': `${policy}; frame-ancestors 'none'`,
  });
}
