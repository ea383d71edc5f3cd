import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { eraseDeployment, listDeployments } from '../../store/deployments.ts';
import { storeOf } from '../auth/access.ts';
import { writeAudited } from '../auth/audit.ts';
import { listOf, PageQuery, readPage, toList } from '../http/pages.ts';
import { type AppEnv, jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';
import {
  Deployment,
  deploymentParams,
  deploymentShown,
  EXAMPLE_DEPLOYMENT,
  findDeployment,
} from './format.ts';
import { DeploymentTotal, overviews, totalsOf } from './overview.ts';

const DeploymentList = z
  .strictObject({
    ...listOf(Deployment, 'DeploymentPage').shape,
    totals: z.array(DeploymentTotal).optional().describe('Of all pages, for each currency.'),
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
      const figures = await overviews(storeOf(context), service.now());
      const list = toList(rows, page, ({ name, known }) => ({
        ...deploymentShown(known),
        overview: figures.get(name),
      }));
      return context.json({ ...list, totals: totalsOf(figures.values()) });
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
      description: 'Also deletes its options, snapshots, plans and jobs.',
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
