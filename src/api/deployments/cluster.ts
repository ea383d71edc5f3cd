import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { ClusterId } from '../../model/snapshot.ts';
import { changeDeployment, type KnownDeployment } from '../../store/deployments.ts';
import { storeOf } from '../auth/access.ts';
import { writeAudited } from '../auth/audit.ts';
import { readBody, readInput } from '../http/body.ts';
import { fieldsOf } from '../http/fields.ts';
import { RequestProblem } from '../http/problem.ts';
import { type AppEnv, jsonBody, jsonResponse, operation } from '../openapi/operation.ts';
import type { Service } from '../service.ts';
import { deploymentParams, findDeployment } from './format.ts';

const Binding = z
  .strictObject({ clusterId: ClusterId.optional().describe('Omit it to accept any cluster again.') })
  .meta({ id: 'ClusterBinding', description: 'The only cluster whose snapshots a deployment accepts.' });
const readBinding = fieldsOf(Binding);

/** PUT /v1/deployments/{name}/binding. */
export function clusterBinding(app: OpenAPIHono<AppEnv>, service: Service): void {
  operation(
    app,
    {
      method: 'put',
      path: '/v1/deployments/{name}/binding',
      operationId: 'putClusterBinding',
      tags: ['deployments'],
      scope: 'admin',
      summary: 'Bind a deployment to a cluster',
      description:
        "A snapshot with another `clusterId`, or with none, then gets 409. The deployment's `snapshot.clusterId` shows the ID of its latest upload.",
      request: { params: deploymentParams, body: jsonBody(Binding, {}) },
      responses: {
        200: jsonResponse('The binding.', Binding, { clusterId: '5f0c9a52-7d1e-4b36-9c08-2e6f4a1b7d93' }),
      },
    },
    async (context) => {
      const { clusterId } = readInput(await readBody(context.req.raw), readBinding);
      const { id, name } = (await findDeployment(context)).deployment;
      const change = changeDeployment(storeOf(context), id, { clusterId: clusterId ?? null });
      await writeAudited(context, service, name, change);
      return context.json({ clusterId });
    },
  );
}

/**
 * @returns a warning if the upload comes from another cluster than the one before
 * @throws RequestProblem `conflict` if the deployment is bound to another cluster
 */
export function checkCluster(
  before: KnownDeployment | undefined,
  clusterId: string | undefined,
): string | undefined {
  const [bound, last] = [before?.deployment.clusterId, before?.snapshot.clusterId];
  if (bound && bound !== clusterId)
    throw new RequestProblem(
      'conflict',
      `The deployment is bound to the cluster ${bound}, but the snapshot ${clusterId ? `is of ${clusterId}` : 'has no clusterId. Include the Namespace kube-system in a dump'}.`,
    );
  if (!last || !clusterId || last === clusterId) return undefined;
  return `The previous snapshot was of the cluster ${last}, and this one is of ${clusterId}. Open approvals have lapsed. Give each cluster its own deployment.`;
}
