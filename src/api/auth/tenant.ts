import { type OpenAPIHono, z } from '@hono/zod-openapi';
import { eraseTenant } from '../../store/erase-tenant.ts';
import type { AppEnv } from '../context.ts';
import { RequestProblem } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';
import { operation } from '../openapi/operation.ts';

/** DELETE /v1/tenants/{tenant}. */
export function tenant(app: OpenAPIHono<AppEnv>): void {
  operation(
    app,
    {
      method: 'delete',
      path: '/v1/tenants/{tenant}',
      operationId: 'eraseTenant',
      tags: ['keys'],
      scope: 'admin',
      summary: 'Delete a tenant',
      description:
        "Deletes all data and keys of the caller's tenant. They remain in the operator's backups, and on Cloudflare for 30 days in D1's history. The name in the URL confirms the request and must match `GET /v1/me`.",
      request: {
        params: z.object({
          tenant: z.string().meta({ example: 'acme' }),
        }),
      },
      responses: { 204: { description: 'Deleted.' } },
    },
    async (context) => {
      const store = storeOf(context);
      if (context.req.param('tenant') !== store.tenant)
        throw new RequestProblem('not-found', 'The API key belongs to a different tenant.');
      await eraseTenant(store);
      return context.body(null, 204);
    },
  );
}
