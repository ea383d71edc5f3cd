import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { listOverviews, type OverviewRow } from '../../store/deployment-overview.ts';
import { plansById } from '../../store/deployment-plans.ts';
import { eraseDeployment, listDeployments, type StoredDeployment } from '../../store/deployments.ts';
import type { TenantStore } from '../../store/tenant-store.ts';
import { writeAudited } from '../auth/audit.ts';
import type { AppEnv } from '../context.ts';
import { storeOf } from '../http/store.ts';
import { jsonResponse, operation } from '../openapi/operation.ts';
import { listOf, PageQuery, readPage, toList } from '../openapi/pages.ts';
import type { Service } from '../service.ts';
import {
  Deployment,
  deploymentParams,
  deploymentShown,
  EXAMPLE_DEPLOYMENT,
  findDeployment,
} from './format.ts';
import { DeploymentTotal, overviews, totalsOf } from './overview.ts';
import { DeploymentPlan, planShown } from './plan-format.ts';

const LatestPlans = z.strictObject({ deployment: z.string(), plans: z.array(DeploymentPlan) }).meta({
  id: 'LatestPlans',
  description: "A deployment's newest plan, after any other that is being applied.",
});

const DeploymentList = z
  .strictObject({
    ...listOf(Deployment, 'DeploymentPage').shape,
    totals: z.array(DeploymentTotal).optional().describe('Of all pages, for each currency.'),
    latestPlans: z.array(LatestPlans).optional().describe('For the deployments of this page.'),
  })
  .meta({ id: 'DeploymentList' });

/** GET /v1/deployments, GET and DELETE /v1/deployments/{name}. The first snapshot creates a deployment. */
export function deployments(app: OpenAPIHono<AppEnv>, service: Service): void {
  operation(
    app,
    {
      method: 'get',
      path: '/v1/deployments',
      operationId: 'listDeployments',
      tags: ['deployments'],
      scope: 'read',
      summary: 'List deployments',
      query: PageQuery,
      responses: { 200: jsonResponse('Newest first.', DeploymentList, { items: [EXAMPLE_DEPLOYMENT] }) },
    },
    async (context) => {
      const { page } = readPage(context, PageQuery);
      const rows = (await listDeployments(storeOf(context), page)).map((known) => ({
        ...known.deployment,
        known,
      }));
      const all = await listOverviews(storeOf(context));
      const figures = await overviews(storeOf(context), service.now(), all);
      const list = toList(rows, page, ({ name, known }) => ({
        ...deploymentShown(known),
        overview: figures.get(name),
      }));
      const latestPlans = await latestPlansOf(
        storeOf(context),
        rows.slice(0, list.items.length),
        all,
        service.now(),
      );
      return context.json({ ...list, totals: totalsOf(figures.values()), latestPlans });
    },
  );

  operation(
    app,
    {
      method: 'get',
      path: '/v1/deployments/{name}',
      operationId: 'getDeployment',
      tags: ['deployments'],
      scope: 'read',
      summary: 'Get a deployment',
      request: { params: deploymentParams },
      responses: { 200: jsonResponse('The deployment.', Deployment, EXAMPLE_DEPLOYMENT) },
    },
    async (context) => context.json(deploymentShown(await findDeployment(context))),
  );

  operation(
    app,
    {
      method: 'delete',
      path: '/v1/deployments/{name}',
      operationId: 'eraseDeployment',
      tags: ['deployments'],
      scope: 'admin',
      summary: 'Delete a deployment',
      description:
        "Also deletes its options, snapshots, plans and jobs. The cached plans of its questions name its workloads, and stay readable at `GET /v1/plans/{id}` until the cache's retention ends.",
      request: { params: deploymentParams },
      responses: { 204: { description: 'Deleted.' } },
    },
    async (context) => {
      const { deployment } = await findDeployment(context);
      await writeAudited(context, service, deployment.name, ...eraseDeployment(storeOf(context), deployment));
      return context.body(null, 204);
    },
  );
}

async function latestPlansOf(
  store: TenantStore,
  listed: readonly StoredDeployment[],
  rows: readonly OverviewRow[],
  now: number,
): Promise<z.infer<typeof LatestPlans>[]> {
  const idsOf = new Map(
    rows.map(({ id, claimedPlan, lastPlan }) => [
      id,
      [...new Set([claimedPlan ?? [], lastPlan ?? []].flat())],
    ]),
  );
  const stored = await plansById(
    store,
    listed.flatMap(({ id }) => idsOf.get(id) ?? []),
  );
  const byId = new Map(stored.map((plan) => [plan.id, plan]));
  return listed.map((deployment) => ({
    deployment: deployment.name,
    plans: (idsOf.get(deployment.id) ?? [])
      .flatMap((id) => byId.get(id) ?? [])
      .map((plan) => planShown(plan, deployment, now)),
  }));
}
