import { type OpenAPIHono, z } from '@hono/zod-openapi';
import type { AppEnv } from '../context.ts';
import { Moment, moment } from '../http/moments.ts';
import { jsonResponse, operation } from '../openapi/operation.ts';
import { SCOPES } from './access.ts';

const Me = z
  .strictObject({
    key: z
      .string()
      .describe(
        'ID of the API key, `ISSUER:NAME` for a token or a sign-in, or `local` if authentication is off.',
      ),
    tenant: z.string(),
    scopes: z.array(z.enum(SCOPES)),
    deployments: z
      .array(z.string())
      .optional()
      .describe('The only deployments that the caller has access to.'),
    expiresAt: Moment.optional(),
  })
  .meta({ id: 'Me', description: 'The tenant and scopes of an API key.' });

/** GET /v1/me. */
export function me(app: OpenAPIHono<AppEnv>): void {
  operation(
    app,
    {
      method: 'get',
      path: '/v1/me',
      operationId: 'getMe',
      tags: ['keys'],
      scope: 'read',
      summary: 'Get the current API key',
      responses: {
        200: jsonResponse('The key of the request.', Me, {
          key: 'key_0b1f6a2c9d3e4f5061728394a5b6c7d8',
          tenant: 'acme',
          scopes: ['read', 'plan'],
        }),
      },
    },
    (context) => {
      const { id, tenant, scopes, deployments, expiresAt } = context.get('actor');
      return context.json({
        key: id,
        tenant,
        scopes,
        deployments,
        ...(expiresAt !== null && { expiresAt: moment(expiresAt) }),
      });
    },
  );
}
