import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { accepts } from 'hono/accepts';
import type { Plan } from '../../model/plan.ts';
import { Report } from '../../planning/report/format.ts';
import { htmlReport } from '../../planning/report/html.ts';
import { markdownReport } from '../../planning/report/markdown.ts';
import { createReport, reportOn } from '../../planning/report/report.ts';
import { deploymentText, snapshotById } from '../../store/deployments.ts';
import { jobById } from '../../store/jobs.ts';
import { storeOf } from '../auth/access.ts';
import { findPlan, planParams } from '../deployments/plan-format.ts';
import { RequestProblem } from '../http/problem.ts';
import { PreferHeader, prefersAsync } from '../http/wait.ts';
import { findJob, jobParams } from '../jobs/answer.ts';
import { EXAMPLE_JOB_ID } from '../jobs/format.ts';
import { example } from '../openapi/examples.ts';
import {
  type AppEnv,
  jsonBody,
  jsonContent,
  madeId,
  operation,
  readQuery,
  textHeader,
} from '../openapi/operation.ts';
import { requireCapacity } from '../plans/solving.ts';
import type { Service } from '../service.ts';
import { jobReport, PendingReport, reportPath, saveCheckpoint } from './job-report.ts';
import { ReportQuery, ReportRequest, readReportRequest } from './request.ts';
import { derivedJobId, needsJob, ReportSolver, startJob } from './solver.ts';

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
        'The body is a dump exactly as `kubectl get` saved it (JSON or YAML, gzipped or not, with any `Content-Type`, up to 2 GiB), a snapshot, or a request with one of them. A multipart form of up to 8 MiB may hold the files `dump`, `usage`, `prices`, `catalog`, `options` and `add`. Plans are cached; the dump is never stored. With more than 5,000 replicas, a raised `workLimit` or `Prefer: respond-async`, the report runs as jobs and the answer is 202. Equal requests share these jobs.',
      query: ReportQuery,
      request: {
        headers: PreferHeader,
        body: jsonBody(ReportRequest, { snapshot: example.snapshot, allowRecreate: true }),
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
        'The first call solves the further steps. For a large snapshot, or with `Prefer: respond-async`, they run as jobs, one after another, and the answer is 202 with the results so far.',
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
  const store = context.get('store');
  if (!store || !(prefersAsync(context.req.header('Prefer')) || needsJob(request))) {
    const solver = new ReportSolver(context, service);
    const json = JSON.stringify(await createReport(request, solver.solve));
    return answerReport(context, service, json, solver.cacheState);
  }
  const { solverVersion } = service;
  // A caller that is limited to some deployments sees only its own jobs.
  const owner = store.reach ? `${store.tenant} ${store.reach.actor}` : store.tenant;
  const shared = await derivedJobId(`${owner} ${solverVersion} ${JSON.stringify(request)}`);
  const { state } = (await jobById(store, shared)) ?? {};
  if (state && state !== 'stopped' && state !== 'failed') return answerJob(context, service, shared);
  const id = state ? `job_${madeId(context, service)}` : shared;
  const checkpoint = saveCheckpoint(store, id, { solverVersion, waitsFor: id, steps: [] });
  await startJob(context, service, id, request, checkpoint);
  return answerJob(context, service, id);
}

async function answerJob(context: Context<AppEnv>, service: Service, id: string): Promise<Response> {
  const found = await jobReport(context, service, id);
  if ('json' in found) return answerReport(context, service, found.json, found.cacheState);
  return context.json<PendingReport>(found, 202, { Location: found.reportUrl, 'Retry-After': '2' });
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
  return answerReport(context, service, JSON.stringify(report), 'hit');
}

async function answerReport(
  context: Context<AppEnv>,
  { assets }: Service,
  json: string,
  cacheState: ReportSolver['cacheState'],
): Promise<Response> {
  const supports = ['application/json', 'text/markdown', 'text/html'];
  const type = accepts(context, { header: 'Accept', supports, default: 'application/json' });
  context.set('cache', cacheState);
  const headers = { 'Restow-Cache': cacheState, 'Cache-Control': 'no-store', Vary: 'Accept' };
  if (type === 'application/json') return context.body(json, 200, { ...headers, 'Content-Type': type });
  const report: Report = JSON.parse(json);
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
