/** What a caller that is limited to some deployments may do. An operation that is not named here is refused. */
import { z } from '@hono/zod-openapi';
import type { Context } from 'hono';
import { routePath } from 'hono/route';
import { PlainName } from '../../model/values/names.ts';
import { reachesJob, reachesPlan } from '../../store/reach.ts';
import type { TenantStore } from '../../store/tenant-store.ts';
import type { AppEnv } from '../context.ts';
import { noSuch, RequestProblem } from '../http/problem.ts';

/** An empty list must not mean all deployments. */
export const DeploymentLimit = z.array(PlainName).meta({ minItems: 1, maxItems: 1_000 });

/** These compute from the request alone. */
const STATELESS =
  /^\/v1\/(me|strategies|plans|reports|snapshots|checks|comparisons|explanations|scores|workloads|call-graphs|delay-matrices)$/;
/** The store's queries for these leave out the rows of other deployments. */
const FILTERED = /^\/v1\/(deployments$|jobs$|subscriptions|webhook-endpoints|extender-endpoints)/;

/** @throws RequestProblem unless the request stays within the caller's deployments */
export async function requireReach(context: Context<AppEnv>, store: TenantStore): Promise<void> {
  const route = routePath(context);
  const { name = '', id = '' } = context.req.param();

  if (route.startsWith('/v1/deployments/:name')) requireDeployment(context, name);
  else if (route.startsWith('/v1/jobs/:id')) {
    if (!(await reachesJob(store, id))) throw noSuch('job', id);
  } else if (route === '/v1/plans/:id') {
    if (!(await reachesPlan(store, id))) throw noSuch('plan', id);
  } else if (!STATELESS.test(route) && !FILTERED.test(route))
    throw new RequestProblem('forbidden', 'This operation requires access to all deployments.');
}

/** @throws RequestProblem `forbidden`, whether or not the deployment exists */
export function requireDeployment(context: Context<AppEnv>, name: string | undefined): void {
  const { deployments } = context.get('actor');
  if (deployments && name !== undefined && !deployments.includes(name))
    throw new RequestProblem('forbidden', `You have no access to the deployment ${name.slice(0, 100)}.`);
}
